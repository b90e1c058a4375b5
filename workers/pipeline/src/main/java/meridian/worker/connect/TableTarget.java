package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import meridian.pipeline.Connection;
import meridian.pipeline.Database;
import meridian.pipeline.WorkerApi;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;

/**
 * Upserts into a table. It checks the fence between writing and committing. A worker that freezes after the check holds
 * the rows' locks, so its successor's newer values are written after its own.
 */
record TableTarget(Database database, String table, Map<String, String> types, NodeClient node) implements Target {
    /** Data exceptions and constraint violations. */
    private static final Pattern REJECTED = Pattern.compile("2[23]...");

    private static final Pattern BINARY = Pattern.compile("(?i)bytes|(var)?binary");

    static TableTarget open(
            Connection connection, String table, List<String> key, Map<String, String> types, NodeClient node)
            throws SQLException {
        Database database = Database.open(connection);
        try {
            database.execute(
                    "SELECT " + database.join(key, "%s", ", ") + " FROM " + database.table(table) + " LIMIT 0");
            requireUnique(database, table, key);
            if (connection.isPostgres()) {
                database.execute("SET idle_in_transaction_session_timeout = '30s'");
            }
            database.jdbc().setAutoCommit(false);
            return new TableTarget(database, database.table(table), types, node);
        } catch (SQLException | RuntimeException e) {
            database.close();
            throw e;
        }
    }

    /** Without such an index MySQL would insert duplicates. */
    private static void requireUnique(Database database, String table, List<String> key) throws SQLException {
        String[] name = Database.qualified(database.connection(), table).split("\\.", 2);
        Map<String, Set<String>> indexes = new HashMap<>();
        for (ResultSet rows = database.jdbc()
                        .getMetaData()
                        .getIndexInfo(
                                database.connection().isPostgres() ? null : name[0], name[0], name[1], true, true);
                rows.next(); ) {
            indexes.computeIfAbsent(rows.getString("INDEX_NAME"), _ -> new HashSet<>())
                    .add(rows.getString("COLUMN_NAME"));
        }
        if (!indexes.containsValue(Set.copyOf(key))) {
            throw new PipelineException(
                    "Table " + table + " needs a primary key or a unique index on " + String.join(", ", key));
        }
    }

    @Override
    public Optional<String> write(WorkerApi.Position position, List<Target.Change> changes)
            throws IOException, SQLException {
        // Rows of an earlier version may have other columns.
        Map<String, List<JsonNode>> bySql = new TreeMap<>();
        for (Target.Change change : changes) {
            JsonNode values = change.row() == null ? change.key() : Extractor.JSON.readTree(change.row());
            String sql = change.row() == null
                    ? "DELETE FROM " + table + " WHERE " + database.join(columns(values), "%s = ?", " AND ")
                    : upsert(columns(change.key()), columns(values));
            bySql.computeIfAbsent(sql, _ -> new ArrayList<>()).add(values);
        }
        try {
            for (Map.Entry<String, List<JsonNode>> each : bySql.entrySet()) {
                execute(each.getKey(), each.getValue());
            }
            node.call(WorkerApi.CHECK_POSITION, position);
            database.jdbc().commit();
            return Optional.empty();
        } catch (SQLException e) {
            SQLException cause = Objects.requireNonNullElse(e.getNextException(), e);
            if (!REJECTED.matcher(String.valueOf(cause.getSQLState())).matches()) {
                throw cause;
            }
            database.jdbc().rollback();
            return Optional.of(PipelineException.describe(cause));
        }
    }

    static List<String> columns(JsonNode row) {
        return row.propertyStream().map(Map.Entry::getKey).toList();
    }

    private String upsert(List<String> key, List<String> columns) {
        return "INSERT INTO " + table + " (" + database.join(columns, "%s", ", ") + ") VALUES ("
                + database.join(columns, "?", ", ") + ") "
                + (database.connection().isPostgres()
                        ? "ON CONFLICT (" + database.join(key, "%s", ", ") + ") DO UPDATE SET "
                                + database.join(columns, "%s = EXCLUDED.%<s", ", ")
                        : "ON DUPLICATE KEY UPDATE " + database.join(columns, "%s = VALUES(%<s)", ", "));
    }

    private void execute(String sql, List<JsonNode> rows) throws SQLException {
        try (PreparedStatement statement = database.jdbc().prepareStatement(sql)) {
            for (JsonNode row : rows) {
                bind(statement, row, types);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    /** Sets the parameters, given the pipeline's types of the columns. The database converts texts to its own types. */
    static void bind(PreparedStatement statement, JsonNode row, Map<String, String> types) throws SQLException {
        int index = 0;
        for (String column : columns(row)) {
            JsonNode value = row.path(column);
            statement.setObject(
                    ++index,
                    switch (value.getNodeType()) {
                        case NULL -> null;
                        case BOOLEAN -> value.booleanValue();
                        case ARRAY, OBJECT -> value.toString();
                        default ->
                            BINARY.matcher(types.getOrDefault(column, "")).lookingAt()
                                    ? Base64.getDecoder().decode(value.asText())
                                    : value.asText();
                    });
        }
    }

    @Override
    public void close() throws SQLException {
        database.close();
    }
}

package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.Serializable;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.pipeline.Database;
import meridian.pipeline.Input;
import meridian.pipeline.Lookup;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import meridian.server.Json;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;
import org.apache.flink.util.IOUtils;
import org.jspecify.annotations.Nullable;

/** Finds the rows of a lookup join. Keys and rows are JSON objects. */
public abstract class RowLookup implements Serializable {
    private static final int ROWS_MAX = 1000;
    private static final int TIMEOUT_SECONDS = 30;

    /** The table cannot be read now. That is no fault of the row, so it fails the job. */
    public static final class Unavailable extends IOException {
        Unavailable(String lookup, Throwable cause) {
            super(new PipelineException(Progress.lookup(lookup), cause));
        }
    }

    final String name;
    final WorkerApi.Environment environment;

    private RowLookup(String name, WorkerApi.Environment environment) {
        this.name = name;
        this.environment = environment;
    }

    /** @param key the columns that the join compares for equality */
    public static RowLookup of(String name, Lookup lookup, List<String> key, WorkerApi.Environment environment) {
        if (lookup.input() instanceof Input.Jdbc table) {
            return new InTable(name, environment, table, lookup.columns());
        }
        if (!key.contains("key")) {
            throw new PipelineException("A join with " + name + " must compare its column `key` for equality");
        }
        return new InKeys(name, environment);
    }

    public final List<byte[]> find(byte[] key) throws IOException {
        JsonNode values = Extractor.JSON.readTree(key);
        return values.valueStream().anyMatch(JsonNode::isNull)
                ? List.of()
                : read(values).stream().map(Json::encode).toList();
    }

    abstract List<JsonNode> read(JsonNode key) throws Unavailable;

    public void close() {}

    private static final class InKeys extends RowLookup {
        private static final int KEY_LENGTH_MAX = 64 << 10;

        private transient @Nullable NodeClient node;

        InKeys(String name, WorkerApi.Environment environment) {
            super(name, environment);
        }

        @Override
        List<JsonNode> read(JsonNode columns) throws Unavailable {
            String key = columns.path("key").asText();
            if (key.length() > KEY_LENGTH_MAX) {
                throw new PipelineException("the key exceeds " + KEY_LENGTH_MAX + " characters");
            }
            try {
                if (node == null) {
                    node = NodeClient.ofTask(environment);
                }
                WorkerApi.KeyChange found = node.call(WorkerApi.LOOK_UP_KEY, new WorkerApi.KeyLookup(name, key));
                return found.value() == null ? List.of() : List.of(KeyExtractor.record(found));
            } catch (RuntimeException e) {
                throw new Unavailable(name, e);
            }
        }
    }

    private static final class InTable extends RowLookup {
        private final String connection;
        private final String table;
        private final Map<String, String> columns;
        private transient @Nullable Database database;

        InTable(String name, WorkerApi.Environment environment, Input.Jdbc input, Map<String, String> columns) {
            super(name, environment);
            this.connection = input.connection();
            this.table = input.table();
            this.columns = new LinkedHashMap<>(columns);
        }

        /** The server may have closed an idle connection, so a failure counts only on a new one. */
        @Override
        List<JsonNode> read(JsonNode key) throws Unavailable {
            boolean isNew = database == null;
            try {
                if (database == null) {
                    database = Database.open(environment.connection(connection));
                }
                return select(database, key);
            } catch (SQLException e) {
                if (String.valueOf(e.getSQLState()).startsWith("22")) {
                    throw new PipelineException("The key is not valid in " + table, e);
                }
                close();
                if (isNew) {
                    throw new Unavailable(name, e);
                }
                return read(key);
            }
        }

        private List<JsonNode> select(Database open, JsonNode key) throws SQLException {
            try (PreparedStatement query = open.jdbc()
                    .prepareStatement("SELECT " + open.join(List.copyOf(columns.keySet()), "%s", ", ") + " FROM "
                            + open.table(table)
                            + " WHERE " + open.join(TableTarget.columns(key), "%s = ?", " AND ") + " LIMIT "
                            + (ROWS_MAX + 1))) {
                TableTarget.bind(query, key, columns);
                query.setQueryTimeout(TIMEOUT_SECONDS);
                List<JsonNode> found = new ArrayList<>();
                for (ResultSet rows = query.executeQuery(); rows.next(); ) {
                    found.add(TableExtractor.record(rows, List.copyOf(columns.keySet())));
                }
                if (found.size() > ROWS_MAX) {
                    throw new PipelineException("The key has more than " + ROWS_MAX + " rows in " + table);
                }
                return found;
            }
        }

        @Override
        public void close() {
            IOUtils.closeQuietly(database);
            database = null;
        }
    }
}

package meridian.sql;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Spelling;
import meridian.pipeline.Connection;
import meridian.pipeline.Database;
import meridian.server.Json;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** Copies a table of a database into a file. No text of the user but the table's name becomes SQL. */
final class JdbcTable {
    private static final int FETCH_ROWS = 2000;
    private static final int DECIMAL_DIGITS_MAX = 38;
    private static final String TABLES =
            "SELECT table_schema AS table_schema, table_name AS table_name FROM information_schema.tables"
                    + " WHERE table_schema NOT IN ('information_schema', 'pg_catalog', 'performance_schema', 'mysql', 'sys') ORDER BY 1, 2";

    /** @param type is DuckDB's, while {@code sourceType} is that of the database */
    record Column(String name, String type, String sourceType) {}

    private JdbcTable() {}

    /** @param url {@code jdbc://CONNECTION/TABLE}; without a table, the list of tables */
    static String of(Connection connection, String url, Path file, DuckDb duckDb, Filter filter) {
        String table = url.replaceFirst("jdbc://[^/]*/?", "");
        try (Database database = Database.open(connection)) {
            database.jdbc().setAutoCommit(false);
            database.jdbc().setReadOnly(true);
            try (Statement statement = database.jdbc().createStatement()) {
                statement.setFetchSize(FETCH_ROWS);
                if (table.isEmpty() || !connection.isPostgres()) {
                    ResultSet rows =
                            statement.executeQuery(table.isEmpty() ? TABLES : "SELECT * FROM " + database.table(table));
                    return copy(rows, columns(rows), file);
                }
                // The transaction keeps its lock on the table, so the columns cannot change afterwards.
                List<Column> columns =
                        columns(statement.executeQuery("SELECT * FROM " + database.table(table) + " LIMIT 0"));
                boolean unicode = database.execute("SHOW server_encoding").contains("UTF8");
                PostgresSelect select = PostgresSelect.of(duckDb, filter, database.table(table), columns, unicode);
                try (PreparedStatement prepared = database.jdbc().prepareStatement(select.sql())) {
                    prepared.setFetchSize(FETCH_ROWS);
                    for (int i = 0; i < select.parameters().size(); i++) {
                        prepared.setObject(i + 1, select.parameters().get(i), Types.OTHER);
                    }
                    return copy(prepared.executeQuery(), columns, file);
                }
            } catch (SQLException e) {
                if (!Set.of("42P01", "42S02").contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
                database.jdbc().rollback();
                throw new Refusal(
                        NOT_FOUND,
                        Spelling.unknown(
                                "table",
                                table.substring(table.indexOf('.') + 1),
                                database.execute("SELECT table_name FROM (" + TABLES + ") t")),
                        e);
            }
        } catch (SQLException | IOException e) {
            throw new Refusal(REFUSED, "Failed to read " + url + ": " + e.getMessage(), e);
        }
    }

    private static List<Column> columns(ResultSet rows) throws SQLException {
        ResultSetMetaData all = rows.getMetaData();
        List<Column> columns = new ArrayList<>();
        for (int i = 1; i <= all.getColumnCount(); i++) {
            columns.add(new Column(all.getColumnLabel(i), typeOf(all, i), all.getColumnTypeName(i)));
        }
        return columns;
    }

    private static String copy(ResultSet rows, List<Column> described, Path file) throws SQLException, IOException {
        Map<String, String> columns = new LinkedHashMap<>();
        described.forEach(column -> columns.put(column.name(), column.type()));
        try (JsonGenerator out = Json.MAPPER.createGenerator(Files.newOutputStream(file))) {
            while (rows.next()) {
                out.writeStartObject();
                int index = 0;
                for (var column : columns.entrySet()) {
                    String text = text(rows, ++index, column.getValue());
                    if (text != null) {
                        out.writeStringField(column.getKey(), text);
                    }
                }
                out.writeEndObject();
                out.writeRaw('\n');
            }
        }
        // A value that DuckDB lacks, such as a decimal NaN, then fails only the queries that use its column.
        String casts = columns.entrySet().stream()
                .map(each -> "%s::%s AS %1$s".formatted(DuckDb.identifier(each.getKey()), each.getValue()))
                .collect(Collectors.joining(", "));
        columns.replaceAll((_, _) -> "VARCHAR");
        return "(SELECT " + casts + " FROM " + RecordTable.lines(file, columns) + ")";
    }

    private static @Nullable String text(ResultSet row, int column, String type) throws SQLException {
        String text = row.getString(column);
        return text == null
                ? null
                : switch (type) {
                    case "BLOB" -> HexFormat.of().withPrefix("\\x").formatHex(row.getBytes(column));
                    case "BOOLEAN" -> Boolean.toString(row.getBoolean(column));
                    // MySQL's zero date.
                    case "DATE", "TIMESTAMP", "TIMESTAMPTZ" -> text.startsWith("0000") ? null : withEra(text);
                    default -> text;
                };
    }

    /** DuckDB would take PostgreSQL's suffix for a time zone, and ignore it. */
    private static String withEra(String time) {
        return time.endsWith(" BC") ? time.replaceFirst("(\\S+)(.*) BC", "$1 (BC)$2") : time;
    }

    private static String typeOf(ResultSetMetaData columns, int column) throws SQLException {
        String name = columns.getColumnTypeName(column).toLowerCase(Locale.ROOT);
        int precision = columns.getPrecision(column);
        return switch (columns.getColumnType(column)) {
            case Types.BOOLEAN, Types.BIT -> precision <= 1 ? "BOOLEAN" : "VARCHAR";
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT ->
                name.equals("bigint unsigned") ? "UBIGINT" : "BIGINT";
            case Types.REAL, Types.FLOAT, Types.DOUBLE -> name.equals("money") ? "VARCHAR" : "DOUBLE";
            case Types.NUMERIC, Types.DECIMAL ->
                precision > 0 && precision <= DECIMAL_DIGITS_MAX
                        ? "DECIMAL(" + precision + "," + columns.getScale(column) + ")"
                        : "DOUBLE";
            case Types.DATE -> name.equals("year") ? "VARCHAR" : "DATE";
            case Types.TIMESTAMP -> name.equals("timestamptz") ? "TIMESTAMPTZ" : "TIMESTAMP";
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> "BLOB";
            default -> "VARCHAR";
        };
    }
}

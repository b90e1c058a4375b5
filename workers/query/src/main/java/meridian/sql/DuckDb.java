package meridian.sql;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.analysis.ResultTable;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBLogicalType;
import org.duckdb.DuckDBPreparedStatement;
import org.duckdb.QueryProgress;
import org.jspecify.annotations.Nullable;

/** An instance of DuckDB in memory. Methods throw {@link SqlError}. */
public final class DuckDb implements AutoCloseable {

    private static final int TABLE_CHARACTERS_MAX = 8 << 20;
    private static final int CELL_LENGTH_MAX = 4096;

    private final Connection connection;
    private volatile @Nullable DuckDBPreparedStatement running;
    private boolean timeFixed;

    public interface Reader<T> {
        T read(ResultSet rows) throws SQLException;
    }

    public interface RowConsumer {
        void accept(ResultSet row) throws SQLException;
    }

    /** Adds rows of texts, longs and doubles to a table. They are visible once it is closed. */
    public static final class Appender implements AutoCloseable {
        private final DuckDBAppender rows;

        private Appender(DuckDBAppender rows) {
            this.rows = rows;
        }

        public void add(List<Object> row) {
            try {
                rows.beginRow();
                for (Object value : row) {
                    switch (value) {
                        case Long number -> rows.append(number);
                        case Double number -> rows.append(number);
                        case Object text -> rows.append(text.toString());
                    }
                }
                rows.endRow();
            } catch (SQLException e) {
                throw SqlError.of(e);
            }
        }

        @Override
        public void close() {
            // Closing alone would not report an error.
            try (rows) {
                rows.flush();
            } catch (SQLException e) {
                throw SqlError.of(e);
            }
        }
    }

    public DuckDb() {
        Properties settings = new Properties();
        Stream.of(
                        "autoinstall_known_extensions",
                        "autoload_known_extensions",
                        "allow_community_extensions",
                        "allow_persistent_secrets")
                .forEach(name -> settings.put(name, "false"));
        try {
            connection = DriverManager.getConnection("jdbc:duckdb:", settings);
        } catch (SQLException e) {
            throw SqlError.of(e);
        }
        execute(
                "SET errors_as_json = true; SET TimeZone = 'UTC'; SET enable_progress_bar_print = false; SET enable_progress_bar = true");
    }

    public static String literal(Object text) {
        return "'" + text.toString().replace("'", "''") + "'";
    }

    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    public static String list(Collection<?> texts) {
        return texts.stream().map(DuckDb::literal).collect(Collectors.joining(", ", "[", "]"));
    }

    static String struct(Map<String, String> texts) {
        return texts.entrySet().stream()
                .map(each -> literal(each.getKey()) + ": " + literal(each.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    /** Afterwards it can use no other files, no network and no further extensions. */
    void confine(Path scratch, Path links, long memoryBytes) {
        execute(
                "SET memory_limit = '%dB'; SET temp_directory = %s; SET allowed_directories = %s; SET enable_external_access = false; SET lock_configuration = true"
                        .formatted(
                                memoryBytes,
                                literal(scratch.resolve("spill")),
                                list(List.of(scratch + "/", links + "/"))));
    }

    /** Gives all later statements the same current time, so that a filter and its query agree on it. */
    void fixCurrentTime() {
        if (!timeFixed) {
            timeFixed = true;
            execute("""
                CREATE MACRO now() AS %s::TIMESTAMPTZ;
                CREATE MACRO get_current_timestamp() AS now();
                CREATE MACRO transaction_timestamp() AS now();
                CREATE MACRO current_localtimestamp() AS now()::TIMESTAMP;
                CREATE MACRO today() AS now()::DATE;
                CREATE MACRO "current_date"() AS today();
                CREATE MACRO ago(i) AS now() - i::INTERVAL""".formatted(literal(texts("SELECT now()::VARCHAR").getFirst())));
        }
    }

    public void execute(String sql) {
        var _ = query(sql, _ -> true);
    }

    public <T> T query(String sql, Reader<T> reader) {
        try (Statement statement = connection.createStatement()) {
            running = statement.unwrap(DuckDBPreparedStatement.class);
            statement.execute(sql);
            return reader.read(statement.getResultSet());
        } catch (SQLException e) {
            throw SqlError.of(e);
        } finally {
            running = null;
        }
    }

    public <T> List<T> rows(String sql, Reader<T> reader) {
        List<T> all = new ArrayList<>();
        forEach(sql, row -> all.add(reader.read(row)));
        return all;
    }

    public void forEach(String sql, RowConsumer consumer) {
        var _ = query(sql, rows -> {
            while (rows.next()) {
                consumer.accept(rows);
            }
            return true;
        });
    }

    public Appender appendTo(String table) {
        try {
            return new Appender(connection.unwrap(DuckDBConnection.class).createAppender(table));
        } catch (SQLException e) {
            throw SqlError.of(e);
        }
    }

    public List<String> texts(String sql) {
        return rows(sql, row -> row.getString(1));
    }

    List<ResultTable.Column> columns(String table) {
        return rows("DESCRIBE FROM " + table, row -> new ResultTable.Column(row.getString(1), row.getString(2)));
    }

    /** The types come with the rows, which saves planning the query twice. */
    ResultTable table(String table, int rowsMax) {
        return query(
                "SELECT left(COLUMNS(*)::VARCHAR, %d), typeof(COLUMNS(*)) FROM %s LIMIT %d"
                        .formatted(CELL_LENGTH_MAX + 1, table, rowsMax == 0 ? 0 : rowsMax + 1),
                result -> {
                    if (!result.next()) {
                        return new ResultTable(columns(table), List.of(), false);
                    }
                    int width = result.getMetaData().getColumnCount() / 2;
                    List<ResultTable.Column> columns = new ArrayList<>();
                    for (int i = 1; i <= width; i++) {
                        columns.add(new ResultTable.Column(
                                result.getMetaData().getColumnLabel(i), result.getString(width + i)));
                    }
                    List<List<@Nullable String>> rows = new ArrayList<>();
                    boolean more = true;
                    for (long size = 0;
                            more && rows.size() < rowsMax && size < TABLE_CHARACTERS_MAX;
                            more = result.next()) {
                        List<@Nullable String> row = new ArrayList<>();
                        for (int i = 1; i <= width; i++) {
                            String cell = result.getString(i);
                            row.add(cell != null && cell.length() > CELL_LENGTH_MAX ? cell + "…" : cell);
                            size += String.valueOf(cell).length() + 3;
                        }
                        rows.add(row);
                    }
                    return new ResultTable(columns, rows, more);
                });
    }

    /** Defines a function of texts that returns a DOUBLE or a VARCHAR. DuckDB calls it from several threads. */
    void define(String name, DuckDBColumnType result, Function<List<@Nullable String>, Object> function) {
        try (DuckDBLogicalType text = DuckDBLogicalType.of(DuckDBColumnType.VARCHAR)) {
            DuckDBFunctions.scalarFunction()
                    .withName(name)
                    .withVarArgs(text)
                    .withReturnType(result)
                    .withVectorizedFunction((in, out) -> {
                        for (long row = 0; row < in.rowCount(); row++) {
                            List<@Nullable String> values = new ArrayList<>();
                            for (long column = 0; column < in.columnCount(); column++) {
                                values.add(in.vector(column).getString(row));
                            }
                            switch (function.apply(values)) {
                                case Double number -> out.setDouble(row, number);
                                case Object other -> out.setString(row, other.toString());
                            }
                        }
                    })
                    .register(connection);
        } catch (SQLException e) {
            throw SqlError.of(e);
        }
    }

    /** Of the running statement; may be called by any thread. */
    int percent() {
        try {
            DuckDBPreparedStatement statement = running;
            QueryProgress progress = statement == null ? null : statement.getQueryProgress();
            return progress == null ? 0 : (int) Math.max(0, progress.getPercentage());
        } catch (SQLException _) {
            // It has just ended.
            return 0;
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw SqlError.of(e);
        }
    }
}

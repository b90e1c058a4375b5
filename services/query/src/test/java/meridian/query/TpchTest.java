package meridian.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import meridian.base.Bytes;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** TPC-H at scale factor 0.05, over Parquet in a bucket, and on plain DuckDB over the same files. */
@Tag("process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TpchTest {
    @AutoClose
    private final Analysis node = new Analysis("");

    @AutoClose
    private final Connection plain = DriverManager.getConnection("jdbc:duckdb:");

    private final Path file = node.cluster.home().resolve("rows");

    TpchTest() throws SQLException, IOException {
        for (TpchTable<?> table : TpchTable.getTables()) {
            String name = table.getTableName();
            Files.write(
                    file,
                    StreamSupport.stream(table.createGenerator(0.05, 1, 1).spliterator(), false)
                            .map(TpchEntity::toLine)
                            .map(line -> line.replaceFirst("\\|$", ""))
                            .toList());
            Path parquet = file.resolveSibling(name + ".parquet");
            execute("""
                CREATE TABLE loaded (%s); COPY loaded FROM '%s' (FORMAT csv, DELIMITER '|', HEADER false);
                COPY loaded TO '%s'; DROP TABLE loaded; CREATE VIEW %s AS FROM '%3$s'""".formatted(
                    table.getColumns().stream().map(TpchTest::definition).collect(Collectors.joining(", ")),
                    file,
                    parquet,
                    name));
            node.commands.done("files cp " + parquet + " s3://lake/" + name + ".parquet");
            node.done("query view set " + name, "from 's3://lake/" + name + ".parquet'");
        }
    }

    private static String definition(TpchColumn<?> column) {
        return column.getColumnName() + " "
                + column.getType()
                        .getBase()
                        .name()
                        .replace("IDENTIFIER", "BIGINT")
                        .replace("DOUBLE", "DECIMAL(15,2)");
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = plain.createStatement()) {
            statement.execute(sql);
        }
    }

    static IntStream queries() {
        return IntStream.rangeClosed(1, 22);
    }

    @ParameterizedTest
    @MethodSource("queries")
    void the_rows_are_those_of_plain_duckdb(int number) throws IOException, SQLException {
        try (InputStream text =
                Objects.requireNonNull(TpchTable.class.getResourceAsStream("queries/q" + number + ".sql"))) {
            // Query 15 begins with a view; TPC-H's variant of it has a common table expression.
            String sql = Bytes.wrap(text.readAllBytes())
                    .toUtf8()
                    .replaceAll("(?m)^--.*", "")
                    .replaceFirst("(?is)CREATE .*?VIEW (\\w+) AS(.*?);", "WITH $1 AS ($2)")
                    .replace(";", "");
            execute("COPY (" + sql + ") TO '" + file + "' (FORMAT csv, HEADER false)");
            assertThat(node.rows(sql)).isNotEmpty().isEqualTo(Files.readAllLines(file));
        }
    }
}

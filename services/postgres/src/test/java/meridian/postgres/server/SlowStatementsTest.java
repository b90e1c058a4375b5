package meridian.postgres.server;

import static meridian.testkit.Await.await;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowStatementsTest {
    private static final String PREFIX = "2027-01-01 12:00:00.000 UTC [7] client backend: anna ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            statement: SELECT 'it''s', E'a\\'b', "x'y"       | SELECT ?, ?, "x'y"
            execute S_1: SELECT $1, $a$ $$ ' $a$, $2         | SELECT $1, ?, $2
            statement: /* it's */ ALTER ROLE a PASSWORD 'cut | /* it's */ ALTER ROLE a PASSWORD ?
            statement: ~SELECT 'two~lines'~FROM t            | SELECT ?~FROM t
            """)
    void a_statement_is_reported_without_its_literals(String logged, String expected) {
        List<SlowStatements.Statement> found = new CopyOnWriteArrayList<>();
        SlowStatements statements = new SlowStatements(found::add);

        synchronized (statements) {
            statements.accept(PREFIX + "ERROR:  another line");
            (PREFIX + "LOG:  duration: 612.5 ms  " + logged)
                    .replace("~", "\n\t")
                    .lines()
                    .forEach(statements::accept);
        }

        await(List.of(new SlowStatements.Statement("anna", "612.5", expected.replace('~', '\n'))), () -> found);
    }
}

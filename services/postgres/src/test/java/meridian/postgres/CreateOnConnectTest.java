package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.BiFunction;
import java.util.stream.Stream;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("process")
@Timeout(180)
class CreateOnConnectTest {
    @Test
    void the_first_name_becomes_a_server_and_later_ones_databases_in_it() {
        Databases.assumeInstalled();
        try (TestCluster cluster = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new PostgresComponent())
                .settings("postgres: {create-on-connect: true}")
                .start()) {
            BiFunction<String, String, String> query =
                    (database, sql) -> Databases.query(cluster.port(0, "postgres"), database, "any", sql);

            assertThat(Stream.of("shop", "shop").parallel().map(name -> query.apply(name, "SELECT current_database()")))
                    .containsOnly("shop");
            query.apply("Shop Test", "CREATE TABLE t ()");
            query.apply("postgres", "DROP DATABASE \"Shop Test\"");

            assertThat(query.apply("Shop Test", "SELECT to_regclass('t') IS NULL"))
                    .isEqualTo("t");
            assertThat(new ClusterCommands(cluster).done("sql list").lines()).hasSize(2);
        }
    }
}

package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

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
        try (TestCluster cluster = start()) {

            assertThat(Stream.of("shop", "shop")
                            .parallel()
                            .map(name -> query(cluster, name, "SELECT current_database()")))
                    .containsOnly("shop");
            query(cluster, "Shop Test", "CREATE TABLE t ()");
            query(cluster, "postgres", "DROP DATABASE \"Shop Test\"");

            assertThat(query(cluster, "Shop Test", "SELECT to_regclass('t') IS NULL"))
                    .isEqualTo("t");
            assertThat(new ClusterCommands(cluster).done("sql list").lines()).hasSize(2);

            query(cluster, "postgres", "DROP DATABASE shop WITH (FORCE)");
            assertThat(query(cluster, "shop", "SELECT current_database()")).isEqualTo("shop");
        }
    }

    @Test
    void a_reset_deletes_the_data_and_keeps_the_schema_and_its_history() throws InterruptedException {
        Databases.assumeInstalled();
        try (TestCluster cluster = start()) {
            query(cluster, "", """
                    CREATE TABLE flyway_schema_history AS SELECT 1 n; CREATE TABLE a (n int PRIMARY KEY); CREATE TABLE b (n int REFERENCES a);
                    INSERT INTO a VALUES (1); INSERT INTO b VALUES (1); CREATE MATERIALIZED VIEW c AS TABLE b; SELECT lo_create(0);
                    CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''append only''; END';
                    CREATE TRIGGER refuse BEFORE TRUNCATE ON b EXECUTE FUNCTION refuse()""");

            new PostgresComponent().protocol().orElseThrow().reset(cluster.node(0));

            assertThat(query(
                            cluster,
                            "",
                            "TABLE a UNION TABLE b UNION TABLE c UNION SELECT 1 FROM pg_largeobject_metadata"))
                    .isEmpty();
            assertThat(query(cluster, "", "TABLE flyway_schema_history")).isEqualTo("1");
        }
    }

    private static TestCluster start() {
        return TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new PostgresComponent())
                .settings("postgres: {create-on-connect: true}")
                .start();
    }

    private static String query(TestCluster cluster, String database, String sql) {
        return Databases.query(cluster.port(0, "postgres"), database, "meridian", sql);
    }
}

package meridian.flow;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import meridian.base.Machine;
import meridian.postgres.PostgresComponent;
import meridian.postgres.server.Installation;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Change data capture from one of Meridian's databases, whose primary changes. */
@Tag("conformance")
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresFailoverTest {
    @AutoClose
    private final Pipelines flow = new Pipelines(TestCluster.ofSize(3)
            .with(ClusterCommands.REQUIRED)
            .with(Pipelines.DEPENDENCIES)
            .with(new FlowComponent(), new PostgresComponent())
            .settings(Pipelines.settings(""))
            .start());

    @AfterEach
    void pause() {
        flow.pauseAll();
    }

    /** Returns whether there is a row. */
    private boolean execute(int port, String database, String sql) {
        try (Connection connection = DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + port + "/" + database, "meridian", "");
                Statement statement = connection.createStatement();
                ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
            return rows != null && rows.next();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private int port(int node) {
        return flow.cluster.port(node, "postgres");
    }

    private void capture(String name, IntPredicate version) {
        OptionalInt major = Installation.find(List.of(), Machine.disk()).stream()
                .mapToInt(Installation::major)
                .filter(version)
                .findFirst();
        Assumptions.assumeTrue(
                major.isPresent() || System.getenv("CI") != null, "this version of PostgreSQL is not installed");
        flow.commands.done("sql create " + name + " --major " + major.orElseThrow());
        flow.commands.done("flow connection set " + name + " postgres://meridian@127.0.0.1:" + port(0) + "/" + name);
        flow.topics(name);
        execute(port(0), name, "CREATE TABLE t (n int PRIMARY KEY); INSERT INTO t VALUES (1)");
        flow.run("""
                name: %s
                checkpoint: 1s
                sources: {t: {postgres: {connection: %1$s, table: t, take: inserts}, columns: {n: int}}}
                sinks: {feed: {from: t, where: n > 0, topic: %1$s}}
                """.formatted(name));
        flow.awaitMessages(name, 1);
        execute(port(0), name, "INSERT INTO t VALUES (2)");
        flow.awaitMessages(name, 2);
    }

    @Test
    void from_version_17_the_feed_continues_without_a_gap_or_a_duplicate() {
        capture("newer", major -> major >= 17);
        IntStream.range(0, 3)
                .forEach(node -> await(true, () -> {
                    // A standby keeps its copy of a slot only once the slot has advanced, which takes changes.
                    execute(port(0), "newer", "INSERT INTO t SELECT min(n) - 1 FROM t; SELECT pg_sleep(0.5)");
                    return execute(
                            port(node) + 1, "newer", "SELECT FROM pg_replication_slots WHERE synced AND NOT temporary");
                }));
        execute(port(0), "newer", "INSERT INTO t VALUES (3)");

        flow.commands.done("sql switchover newer");

        execute(port(0), "newer", "INSERT INTO t VALUES (4)");
        assertThat(flow.awaitMessages("newer", 4)).containsExactly("{'n':1}", "{'n':2}", "{'n':3}", "{'n':4}");
    }

    @Test
    void before_version_17_a_switchover_is_refused_and_the_feed_continues() {
        capture("older", major -> major < 17);

        assertThat(flow.commands.fails("sql switchover older")).contains("would lose logical replication slots");

        execute(port(0), "older", "INSERT INTO t VALUES (3)");
        assertThat(flow.awaitMessages("older", 3)).hasSize(3);
    }
}

package meridian.postgres;

import static meridian.testkit.Await.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Machine;
import meridian.files.FilesComponent;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.failover.Replica;
import meridian.postgres.server.Installation;
import meridian.postgres.server.Server;
import meridian.postgres.server.SqlSession;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.TestCluster;
import org.assertj.core.api.Assertions;

/** A cluster with the database "shop", which has the table {@code t (n int)}. */
final class Databases implements AutoCloseable {
    final TestCluster cluster;
    final ClusterCommands commands;

    /** @param settings keys of the section {@code postgres} */
    Databases(ClusterBuilder nodes, String settings) {
        assumeInstalled();
        cluster = nodes.with(ClusterCommands.REQUIRED)
                .with(new FilesComponent(), new PostgresComponent())
                .settings("postgres: {" + settings + "}")
                .start();
        commands = new ClusterCommands(cluster);
        commands.done("sql create shop");
        query(0, "CREATE TABLE t (n int)");
    }

    /** Skips the test on a machine without PostgreSQL, except in CI. */
    static void assumeInstalled() {
        assumeTrue(
                System.getenv("CI") != null
                        || !Installation.find(List.of(), Machine.disk()).isEmpty(),
                Installation.ADVICE);
    }

    /** @param database may be followed by the driver's options, as in a URL */
    static Connection connect(int port, String database, String user, String password) {
        try {
            return DriverManager.getConnection(
                    "jdbc:postgresql://127.0.0.1:" + port + "/" + database + (database.contains("?") ? "&" : "?")
                            + "socketTimeout=30",
                    user,
                    password);
        } catch (SQLException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    /** The first column, joined by commas. */
    static String query(Connection connection, String sql) {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
            List<String> values = new ArrayList<>();
            while (rows != null && rows.next()) {
                values.add(rows.getString(1));
            }
            return String.join(",", values);
        } catch (SQLException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    String query(int node, String sql) {
        return query(port(node), "shop", "any", sql);
    }

    /** While access control is off. */
    String asSuperuser(int node, boolean readOnly, String sql) {
        return query(port(node) + (readOnly ? 1 : 0), "shop", "root", cluster.ownerSecret(node), sql);
    }

    /** Queries the server on a node, whatever its role. */
    String onReplica(int node, String id, String sql) {
        Provisioning provisioning = cluster.node(node).services().use(Provisioning.class);
        String value = "";
        try (SqlSession session = provisioning.host().require(id).data().session("shop", Server.QUERY_TIMEOUT)) {
            for (String statement : sql.split("; ", -1)) {
                value = session.value(statement);
            }
        }
        return value;
    }

    static String query(int port, String database, String user, String sql) {
        return query(port, database, user, "secret", sql);
    }

    private static String query(int port, String database, String user, String password, String sql) {
        try (Connection connection = connect(port, database, user, password)) {
            return query(connection, sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static void awaitClosed(Connection connection) {
        await(true, () -> Assertions.catchThrowable(() -> query(connection, "SELECT 1")) != null);
    }

    int port(int node) {
        return cluster.port(node, "postgres");
    }

    Connection open(int node) {
        return connect(port(node), "shop", "any", "");
    }

    Catalog catalog(int node) {
        return cluster.node(node).services().use(Provisioning.class).host().catalog();
    }

    Health health(int node) {
        cluster.node(node).access().catchUp().join();
        return cluster.node(node).services().use(Provisioning.class).health("shop");
    }

    /** Waits until all replicas have caught up, and returns the primary's node. */
    int ready() {
        Health health = await("all replicas", () -> health(0), each -> each.state() == SqlApi.State.READY);
        return Integer.parseInt(health.database()
                        .topology()
                        .primary()
                        .orElseThrow()
                        .node()
                        .substring(1))
                - 1;
    }

    void awaitFailover(int from) {
        await(
                "a failover",
                () -> health((from + 1) % 3),
                each -> each.commits() && !each.database().topology().isPrimaryOn("n" + (from + 1)));
    }

    List<Replica> voters() {
        ready();
        return health(0).database().topology().recorded().voters();
    }

    @Override
    public void close() {
        cluster.close();
    }
}

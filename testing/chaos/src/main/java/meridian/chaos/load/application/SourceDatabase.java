package meridian.chaos.load.application;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import meridian.chaos.Product;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.host.ChildLauncher;
import meridian.chaos.host.Command;
import meridian.chaos.load.Finding;
import meridian.chaos.load.WorkloadContext;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;

/** A PostgreSQL server outside the cluster, with logical replication. */
final class SourceDatabase implements AutoCloseable {
    static final String PASSWORD = "secret";

    private final String address;
    private final Process server;

    SourceDatabase(WorkloadContext stage, Path log) {
        try {
            String host = stage.ownAddress().getHostAddress();
            String port = Integer.toString(FreePorts.take(1));
            address = host + ":" + port;
            String script = Product.installed()
                    .home()
                    .resolve("examples/pipeline/database")
                    .toString();
            server = ChildLauncher.start(new ProcessBuilder(script, "postgres", port, host)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile()));
        } catch (IOException e) {
            throw new ChaosFailure("Failed to start PostgreSQL: " + e.getMessage(), e);
        }
        Await.until(
                "PostgreSQL has started",
                () -> !server.isAlive() || Folders.read(log).endsWith("ready\n"));
        Finding.require(server.isAlive(), "it needs PostgreSQL's server:%n%s", Folders.read(log));
    }

    String url() {
        return "postgres://flow@" + address + "/shop";
    }

    /** Runs a statement, and returns the first column of its result. */
    List<Long> sql(String text) {
        try (Connection connection =
                        DriverManager.getConnection("jdbc:postgresql://" + address + "/shop", "flow", PASSWORD);
                Statement statement = connection.createStatement()) {
            List<Long> column = new ArrayList<>();
            if (statement.execute(text)) {
                for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
                    column.add(rows.getLong(1));
                }
            }
            return column;
        } catch (SQLException e) {
            throw new ChaosFailure(text + " failed: " + e.getMessage(), e);
        }
    }

    /** Stops the processes that send its WAL, while the action runs. */
    void stallDuring(Runnable action) {
        List<Long> senders = sql("SELECT pid FROM pg_stat_replication");
        senders.forEach(pid -> Command.of("kill", "-STOP", pid.toString()).run());
        try {
            action.run();
        } finally {
            senders.forEach(pid -> Command.of("kill", "-CONT", pid.toString()).run());
        }
    }

    @Override
    public void close() {
        server.destroy();
        Await.until("PostgreSQL has stopped", () -> !server.isAlive());
    }
}

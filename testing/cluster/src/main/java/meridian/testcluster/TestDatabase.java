package meridian.testcluster;

import java.io.File;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import meridian.testkit.FreePorts;
import org.opentest4j.TestAbortedException;

/** A database server with the database shop, and the user flow with the password "secret". */
public record TestDatabase(String scheme, int port, Process process) implements AutoCloseable {
    public static TestDatabase start(String scheme) throws IOException {
        int port = FreePorts.take(1);
        Process process = new ProcessBuilder("../../examples/pipeline/database", scheme, Integer.toString(port))
                .redirectError(new File("target/" + scheme + ".log"))
                .start();
        if (!"ready".equals(process.inputReader().readLine())) {
            String error = scheme + " did not start; see target/" + scheme + ".log";
            throw System.getenv("CI") == null ? new TestAbortedException(error) : new IllegalStateException(error);
        }
        return new TestDatabase(scheme, port, process);
    }

    public String url() {
        return scheme + "://flow@127.0.0.1:" + port + "/shop";
    }

    /** Returns the first column of the last statement's result. */
    public List<String> execute(String... statements) {
        String url = scheme.equals("postgres")
                ? "jdbc:postgresql://127.0.0.1:%d/shop"
                : "jdbc:mariadb://127.0.0.1:%d/shop?allowPublicKeyRetrieval=true&sslMode=disable";
        try (java.sql.Connection connection = DriverManager.getConnection(url.formatted(port), "flow", "secret");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
            List<String> values = new ArrayList<>();
            for (ResultSet rows = statement.getResultSet(); rows != null && rows.next(); ) {
                values.add(rows.getString(1));
            }
            return values;
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}

package meridian.chaos.load;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.testkit.History;
import meridian.testkit.ListAppend.Step;
import meridian.testkit.SeededRandomness;

/**
 * Appends to lists and transfers money over JDBC, through one node. A read of a list rewrites its row, so each such transaction holds locks
 * and waits for the quorum. Their history is strictly serializable unless a commit is lost or two primaries acknowledge.
 */
final class SqlClient {
    private final String url;
    private final TransactionHistory history;
    private final WorkloadContext stage;
    private final SeededRandomness random;
    private String name = "";

    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    enum Route {
        PRIMARY,
        /** PgBouncer accepts no options, so the client has the default of {@code synchronous_commit}. */
        POOL,
        READ_ONLY
    }

    SqlClient(Endpoint node, Route route, String synchronousCommit, TransactionHistory history, WorkloadContext stage) {

        Address port = node.port("postgres");
        this.url = "jdbc:postgresql://" + new Address(port.host(), port.port() + (route == Route.READ_ONLY ? 1 : 0))
                + "/" + SqlWorkload.DATABASE
                + (route == Route.POOL
                        ? ".pooler?prepareThreshold=0"
                        : "?options=-csynchronous_commit%3D" + synchronousCommit)
                + "&user=chaos&socketTimeout=4&connectTimeout=2"
                + node.certificates()
                        .map(folder -> "&sslmode=verify-full&sslrootcert="
                                + node.authority().orElseThrow() + "&sslcert=" + folder.resolve("client-root.crt")
                                + "&sslkey=" + folder.resolve("client-root.key") + "&pemKeyAlgorithm=EC")
                        .orElse("");
        this.history = history;
        this.stage = stage;
        this.random = stage.randomness().fork();
    }

    /** Each connection is a new client in the history. */
    private boolean connected(Work work) {
        name = Long.toHexString(random.nextLong());
        try (Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            work.run(connection);
            return true;
        } catch (SQLException _) {
            stage.think(Duration.ofMillis(100));
            return false;
        }
    }

    boolean createTables() {
        return connected(connection -> {
            query(connection, "CREATE TABLE IF NOT EXISTS lists (name text PRIMARY KEY, items text)");
            query(connection, "CREATE TABLE IF NOT EXISTS accounts (name text PRIMARY KEY, balance bigint)");
            for (String account : history.accounts()) {
                query(
                        connection,
                        "INSERT INTO accounts VALUES (?, ?) ON CONFLICT DO NOTHING",
                        account,
                        TransactionHistory.BALANCE);
            }
            connection.commit();
        });
    }

    void runUntil(BooleanSupplier over) {
        while (!over.getAsBoolean()) {
            connected(connection -> {
                while (!over.getAsBoolean()) {
                    // In the order of their names, which avoids deadlocks.
                    useLists(
                            connection,
                            TransactionHistory.lists(history.listPrefix()).stream()
                                    .filter(_ -> random.chance(0.5))
                                    .<Step>map(list -> random.chance(0.5)
                                            ? new Step.Append(list, history.nextValue())
                                            : new Step.Read(list))
                                    .toList());
                    transfer(connection);
                    stage.think(random.between(Duration.ofMillis(50), Duration.ofMillis(250)));
                }
            });
        }
    }

    /** Reads without locks, as a standby allows. Returns whether it has succeeded. */
    boolean readSnapshot(String listPrefix, Consumer<Map<String, List<Long>>> lists) {
        return connected(connection -> {
            history.audit(balances(connection, ""));
            lists.accept(
                    query(
                                    connection,
                                    "SELECT name || ' ' || items FROM lists WHERE name ^@ ? AND items <> ''",
                                    listPrefix)
                            .stream()
                            .map(row -> row.split(" ", 2))
                            .collect(Collectors.toMap(row -> row[0], row -> TransactionHistory.list(row[1]))));
        });
    }

    boolean readAllLists() {
        List<Step> reads = history.lists().everything().stream()
                .flatMap(operation -> operation.input().stream())
                .map(Step::key)
                .distinct()
                .sorted()
                .<Step>map(Step.Read::new)
                .toList();
        return connected(connection -> useLists(connection, reads));
    }

    private void useLists(Connection connection, List<Step> steps) throws SQLException {
        if (steps.isEmpty()) {
            return;
        }
        History.Call<List<Step>, List<List<Long>>> call = history.lists().invoke(name, steps);
        long requested = stage.timeline().nanos();
        List<List<Long>> read = new ArrayList<>();
        for (Step step : steps) {
            String items = query(
                            connection,
                            "INSERT INTO lists VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET items = lists.items || excluded.items RETURNING items",
                            step.key(),
                            step instanceof Step.Append append ? append.value() + " " : "")
                    .getFirst();
            if (step instanceof Step.Read) {
                read.add(items.isEmpty() ? List.of() : TransactionHistory.list(items));
            }
        }
        connection.commit();
        call.responded(read);
        stage.timeline().responded(requested, true);
        history.listsAnswered();
    }

    private Map<String, Long> balances(Connection connection, String locking) throws SQLException {
        return query(
                        connection,
                        "SELECT name || ' ' || balance FROM accounts WHERE name ^@ ? ORDER BY name " + locking,
                        history.allAccounts().toUtf8())
                .stream()
                .map(row -> row.split(" ", 2))
                .collect(Collectors.toMap(row -> row[0], row -> Long.parseLong(row[1])));
    }

    private void transfer(Connection connection) throws SQLException {
        Map<String, Long> balances = history.audit(balances(connection, "FOR UPDATE"));
        String from = random.pick(history.accounts());
        long amount = random.between(0, balances.getOrDefault(from, 0L));
        query(connection, "UPDATE accounts SET balance = balance - ? WHERE name = ?", amount, from);
        query(
                connection,
                "UPDATE accounts SET balance = balance + ? WHERE name = ?",
                amount,
                random.pick(history.accounts()));
        connection.commit();
        history.transferred();
    }

    private static List<String> query(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            List<String> values = new ArrayList<>();
            try (ResultSet rows = statement.execute() ? statement.getResultSet() : null) {
                while (rows != null && rows.next()) {
                    values.add(rows.getString(1));
                }
            }
            return values;
        }
    }
}

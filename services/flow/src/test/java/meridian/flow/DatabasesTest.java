package meridian.flow;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("conformance")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DatabasesTest {
    private static final String COLUMNS =
            "(id INT PRIMARY KEY, price DECIMAL(9,2), paid BOOLEAN, placed TIMESTAMP(3) NULL)";
    private static final String DIGITS =
            "(SELECT 0 n UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 UNION SELECT 6 UNION SELECT 7 UNION SELECT 8 UNION SELECT 9)";
    private static final String TOTALS =
            "SELECT CONCAT(COUNT(*), ' ', SUM(id), ' ', SUM(price), ' ', MAX(placed), ' ', COUNT(CASE WHEN paid THEN 1 END)) FROM ";

    @AutoClose
    private final Pipelines flow = new Pipelines("");

    private final ClusterCommands commands = flow.commands;

    @AfterEach
    void pause() {
        flow.pauseAll();
    }

    private static String insertThousand(int first) {
        return "INSERT INTO orders SELECT %d + a.n * 100 + b.n * 10 + c.n, 1.25, true, '2026-01-02 03:04:05.678' FROM %s a, %<s b, %<s c"
                .formatted(first, DIGITS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "mariadb", "mysql"})
    void each_change_is_captured_once_until_the_log_position_is_lost(String kind) throws IOException {
        boolean postgres = kind.equals("postgres");
        try (TestDatabase database = TestDatabase.start(kind)) {
            database.execute(
                    "CREATE TABLE orders " + COLUMNS,
                    "CREATE TABLE copy " + COLUMNS,
                    insertThousand(0),
                    postgres ? "ALTER TABLE orders REPLICA IDENTITY FULL" : "SELECT 1");
            commands.done("flow connection set " + kind + " " + database.url());
            flow.run("""
                name: %s
                checkpoint: 1s
                sources:
                  orders:
                    %s: {connection: %1$s, table: orders}
                    columns: {id: int, price: "decimal(9,2)", paid: boolean, placed: timestamp}
                    key: id
                sinks: {copy: {from: orders, jdbc: {connection: %1$s, table: copy}, key: id}}
                """.formatted(kind, postgres ? kind : "mysql"));
            flow.awaitStatus(kind, "sources.orders +1000 ");
            database.execute(insertThousand(1000));
            flow.awaitStatus(kind, "sources.orders +2000 ");
            database.execute("UPDATE orders SET price = 2.5, paid = false WHERE id < 1500");
            flow.killWorker(kind);
            database.execute("DELETE FROM orders WHERE id < 10", "UPDATE orders SET id = 5000 WHERE id = 10");
            await(database.execute(TOTALS + "orders"), () -> database.execute(TOTALS + "copy"));
            flow.awaitStatus(kind, "sources.orders +3512 ");

            commands.done("flow pause " + kind);
            database.execute(
                    "DELETE FROM orders WHERE id = 11",
                    switch (kind) {
                        case "postgres" -> "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots";
                        case "mariadb" -> "RESET MASTER TO 100";
                        default -> "RESET BINARY LOGS AND GTIDS TO 100";
                    });
            commands.done("flow resume --no-wait " + kind);
            flow.awaitStatus(kind, "has failed.*records would be missed.*flow replay");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"monitor", "plain"})
    void a_join_waits_for_a_stalled_source_and_counts_the_late_rows_of_an_idle_one(String user) throws Exception {
        try (TestDatabase database = TestDatabase.start("postgres")) {
            flow.topics(user + "-clicks", user);
            database.execute(
                    "CREATE TABLE orders (id INT, placed TIMESTAMP(3))",
                    order(1),
                    "CREATE USER monitor REPLICATION PASSWORD 'secret' IN ROLE pg_read_all_stats",
                    "CREATE USER plain REPLICATION PASSWORD 'secret'",
                    "GRANT CREATE ON DATABASE shop TO " + user,
                    "ALTER TABLE orders OWNER TO " + user);
            flow.produce(user + "-clicks", click(1), click(2), click(3));
            commands.done("flow connection set stalling " + database.url().replace("flow@", user + "@"));
            flow.run("""
                name: %s
                checkpoint: 1s
                sources:
                  clicks: {topic: %1$s-clicks, columns: {id: int, seen: timestamp}, time: {column: seen, idle: 1h}}
                  orders:
                    postgres: {connection: stalling, table: orders, take: inserts}
                    columns: {id: int, placed: timestamp}
                    time: {column: placed, idle: 1s}
                steps:
                  bought: |
                    SELECT c.id, o.id AS paid FROM clicks c LEFT JOIN orders o
                    ON c.id = o.id AND placed BETWEEN seen AND seen + INTERVAL '1' MINUTE
                sinks: {bought: {from: bought, topic: %1$s}}
                """.formatted(user));
            assertThat(flow.awaitMessages(user, 2)).containsExactly("{'id':1,'paid':1}", "{'id':2,'paid':null}");
            database.execute(order(2));
            flow.awaitStatus(user, "steps.bought: 1 late");
            flow.produce(user + "-clicks", click(3).replace("03:00", "03:30"));
            flow.awaitMessages(user, 3);

            String sender =
                    database.execute("SELECT pid FROM pg_stat_replication").getFirst();
            new ProcessBuilder("kill", "-STOP", sender).start().waitFor();
            try {
                database.execute(order(4));
                // The source is idle again, and its stall has not been noticed yet.
                flow.produce(user + "-clicks", click(4), click(5));
                flow.awaitStatus(user, "sources.clicks +6 ");
                flow.awaitStatus(user, "degraded.*Stalled: sources.orders");
            } finally {
                new ProcessBuilder("kill", "-CONT", sender).start().waitFor();
            }

            assertThat(flow.awaitMessages(user, 5)).hasSize(5).contains("{'id':3,'paid':null}", "{'id':4,'paid':4}");
            flow.awaitStatus(user, "is running");
        }
    }

    private static String order(int hour) {
        return "INSERT INTO orders VALUES (%d, '2026-01-01 0%<d:00:00')".formatted(hour);
    }

    private static String click(int hour) {
        return "{'id':%d,'seen':'2026-01-01T0%<d:00:00Z'}".formatted(hour);
    }

    @Test
    void tables_whose_log_would_give_wrong_rows_are_not_captured() throws IOException {
        try (TestDatabase database = TestDatabase.start("postgres")) {
            database.execute(
                    "CREATE TABLE a (id INT PRIMARY KEY, twice INT GENERATED ALWAYS AS (2 * id) STORED)",
                    "CREATE TABLE b (id INT PRIMARY KEY DEFERRABLE)");
            commands.done("flow connection set odd " + database.url());
            commands.done("flow run --no-wait " + flow.file("""
                name: odd
                sources:
                  a: {postgres: {connection: odd, table: a, take: inserts}, columns: {id: int, twice: int}}
                  b: {postgres: {connection: odd, table: b}, columns: {id: int}, key: id}
                sinks: {a: {from: a, keys: {prefix: a/}, key: id}, b: {from: b, keys: {prefix: b/}, key: id}}
                """));
            flow.awaitStatus("odd", "twice is generated");
            flow.awaitStatus("odd", "key of b is deferrable");
        }
    }

    @Test
    void wrong_credentials_a_changed_schema_and_a_rejected_row_lose_nothing() throws IOException {
        try (TestDatabase database = TestDatabase.start("postgres")) {
            flow.topics("polled");
            database.execute(
                    "CREATE TABLE notes (id INT PRIMARY KEY, note TEXT)",
                    "CREATE TABLE copy (id INT PRIMARY KEY, note VARCHAR(5))",
                    "INSERT INTO notes VALUES (1, 'a'), (2, 'too long'), (3, 'c')");
            commands.pipe("wrong\n", "flow", "connection", "set", "shop", database.url());
            assertThat(commands.fails("flow run " + flow.file("""
                name: notes
                checkpoint: 1s
                sources:
                  captured: {postgres: {connection: shop, table: notes, take: inserts}, columns: {id: int, note: string}}
                  polled: {jdbc: {connection: shop, table: notes, cursor: id}, every: 1s, columns: {id: int}}
                sinks:
                  copy: {from: captured, jdbc: {connection: shop, table: copy}, key: id}
                  polled: {from: polled, topic: polled}
                """)))
                    .contains("degraded", "password authentication failed");
            commands.done("flow connection set shop " + database.url());
            assertThat(flow.awaitMessages("meridian-flow.notes.rejects", 1).getFirst())
                    .contains("value too long");

            database.execute("ALTER TABLE notes DROP COLUMN note", "INSERT INTO notes VALUES (4)");
            flow.awaitStatus("notes", "degraded.*has no column note");
            database.execute("ALTER TABLE notes ADD COLUMN note TEXT", "INSERT INTO notes VALUES (5, 'e')");
            await(
                    List.of("1a", "3c", "4", "5e"),
                    () -> database.execute("SELECT CONCAT(id, note) FROM copy ORDER BY id"));
            assertThat(flow.awaitMessages("polled", 5)).hasSize(5).doesNotHaveDuplicates();

            database.execute(
                    "ALTER TABLE notes RENAME note TO remark",
                    "INSERT INTO notes VALUES (6, 'f')",
                    "ALTER TABLE notes RENAME remark TO note");
            flow.awaitStatus("notes", "has failed.*remark instead of note.*flow replay");

            commands.done("flow stop notes --yes");
            assertThat(database.execute(
                            "SELECT slot_name FROM pg_replication_slots UNION SELECT pubname FROM pg_publication"))
                    .isEmpty();
        }
    }

    @Test
    void a_lookup_reads_current_rows_and_a_row_that_fails_becomes_a_dead_letter() throws IOException {
        try (TestDatabase database = TestDatabase.start("postgres")) {
            flow.topics("visits", "named");
            database.execute(
                    "CREATE TABLE users (id INT PRIMARY KEY, name TEXT, age TEXT)",
                    "INSERT INTO users VALUES (1, 'a', '30'), (2, 'b', 'old')");
            commands.done("flow connection set users " + database.url());
            flow.produce("visits", "{'id':'x'}", "{'id':2}", "{'id':3}", "{'id':1}");
            flow.run("""
                name: named
                checkpoint: 1s
                sources: {visits: {topic: visits, columns: {id: string}}}
                lookups: {users: {jdbc: {connection: users, table: users}, columns: {id: int, name: string, age: int}}}
                steps:
                  timed: SELECT CAST(id AS INT) AS id, PROCTIME() AS arrived FROM visits
                  named: SELECT name, age FROM timed v LEFT JOIN users FOR SYSTEM_TIME AS OF v.arrived u ON v.id = u.id
                sinks: {named: {from: named, topic: named, key: name}}
                """);
            // The cast, the type of the age and the null in the sink's key each fail once.
            assertThat(flow.awaitMessages("meridian-flow.named.rejects", 3).toString())
                    .contains("input string", "age is not a valid INT", "NOT NULL");
            flow.awaitStatus("named", "sinks.named: 3 rejected by rule: error");

            database.execute("UPDATE users SET age = '31'", "ALTER TABLE users RENAME TO absent");
            flow.produce("visits", "{'id':1}");
            flow.awaitStatus("named", "lookups.users.*does not exist");
            database.execute("ALTER TABLE absent RENAME TO users");

            assertThat(flow.awaitMessages("named", 2))
                    .containsExactly("{'name':'a','age':30}", "{'name':'a','age':31}");
        }
    }

    @Test
    void lookups_match_by_bytes_and_by_further_columns_and_a_table_gets_the_bytes() throws IOException {
        try (TestDatabase database = TestDatabase.start("postgres")) {
            flow.topics("scans");
            database.execute(
                    "CREATE TABLE badges (id BYTEA PRIMARY KEY, name TEXT)",
                    "CREATE TABLE admitted (id BYTEA PRIMARY KEY)",
                    "INSERT INTO badges VALUES ('no', 'a'), ('hi', 'b')");
            commands.done("flow connection set badges " + database.url());
            commands.done("kv put staff/a {\"grade\":1}");
            commands.done("kv put staff/b {\"grade\":2}");
            flow.produce("scans", "{'id':'bm8='}", "{'id':'aGk='}");

            flow.run("""
                name: admitted
                checkpoint: 1s
                sources: {scans: {topic: scans, columns: {id: bytes}}}
                lookups:
                  badges: {jdbc: {connection: badges, table: badges}, columns: {id: bytes, name: string}}
                  staff: {keys: {prefix: staff/}, columns: {grade: int, key: string}}
                steps:
                  timed: SELECT id, PROCTIME() AS arrived FROM scans
                  admitted: |
                    SELECT b.id FROM timed t JOIN badges FOR SYSTEM_TIME AS OF t.arrived b ON t.id = b.id
                    JOIN staff FOR SYSTEM_TIME AS OF t.arrived s ON s.key = 'staff/' || name WHERE grade = 2
                sinks: {admitted: {from: admitted, jdbc: {connection: badges, table: admitted}, key: id}}
                """);

            await(List.of("hi"), () -> database.execute("SELECT encode(id, 'escape') FROM admitted"));
        }
    }
}

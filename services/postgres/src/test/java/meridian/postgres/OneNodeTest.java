package meridian.postgres;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.component.Buckets;
import meridian.postgres.catalog.Password;
import meridian.postgres.server.Messages;
import meridian.server.Tasks;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With access control. The user anna has the rights that a test grants. */
@Tag("process")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OneNodeTest {
    private static final List<String> BY_PRIVILEGE = List.of(
            "SELECT * FROM t",
            "INSERT INTO t VALUES (1)",
            "SELECT lo_create(0)",
            "ALTER TABLE t ALTER n SET DEFAULT 0",
            "COPY t TO PROGRAM 'true'",
            "SET ROLE meridian_agent",
            "SELECT pg_read_file('PG_VERSION')");

    @AutoClose
    private final Databases shop = new Databases(
            TestCluster.ofSize(1).settings("access: {hashing-waiting-max: 4}"), "extensions: [earthdistance]");

    private final ClusterCommands commands = shop.commands;

    @BeforeAll
    void enable() {
        commands.enableAccessControl();
    }

    @AfterEach
    void revoke() {
        commands.run("role revoke clerk shop --on database --user root");
    }

    private void grant(String action) {
        commands.done("role grant clerk " + action + " shop --on database --user root");
    }

    private String as(String user, String sql) {
        return Databases.query(shop.port(0), "shop", user, sql);
    }

    private List<String> objects(String prefix) {
        return shop.cluster.node(0).services().use(Buckets.class).list(Buckets.SYSTEM, "postgres/" + prefix, "", 100);
    }

    @ParameterizedTest
    @CsvSource({"admin, 0, 4", "readwrite, 0, 3", "write, 1, 3", "read, 0, 1"})
    void a_grant_gives_exactly_its_rights(String action, int from, int to) {
        grant(action);

        List<String> allowed = BY_PRIVILEGE.subList(from, to);
        allowed.forEach(sql -> as("anna", sql));
        assertThat(BY_PRIVILEGE)
                .filteredOn(sql -> !allowed.contains(sql))
                .allSatisfy(sql ->
                        assertThatThrownBy(() -> as("anna", sql)).hasMessageFindingMatch("permission denied|must be"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "write", "readwrite", "admin"})
    void no_grant_reaches_a_system_catalog(String action) {
        grant(action);
        as("root", "CREATE OR REPLACE VIEW sizes AS SELECT relname, reltuples FROM pg_class");

        assertThat(List.of(
                        "UPDATE pg_group SET groname = 'other' WHERE false",
                        "DELETE FROM pg_stat_database_conflicts WHERE false",
                        "DELETE FROM sizes WHERE false",
                        "SELECT rolpassword FROM pg_authid",
                        "SELECT umoptions FROM pg_user_mapping",
                        "SELECT pg_create_logical_replication_slot('s', '/tmp/library')"))
                .allSatisfy(sql -> assertThatThrownBy(() -> as("anna", sql)).hasMessageContaining("permission denied"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"root", "anna"})
    void grants_cover_the_tables_that_are_created_later(String creator) {
        grant("admin");
        as(creator, """
                CREATE SCHEMA of_%s; SET search_path = of_%1$s;
                CREATE TABLE a (id serial); ALTER TABLE a ADD other serial; CREATE TABLE b AS SELECT 1 n; CREATE VIEW c AS TABLE a""".formatted(creator));
        grant("readwrite");

        as("anna", "SET search_path = of_" + creator + "; INSERT INTO a DEFAULT VALUES; DELETE FROM b");

        assertThat(as("anna", "SELECT id FROM of_" + creator + ".c")).isEqualTo("1");
    }

    @Test
    void replacing_a_view_keeps_its_revoked_privileges() {
        grant("admin");
        as("anna", """
                CREATE VIEW hidden AS SELECT 1 n; REVOKE ALL ON hidden FROM meridian_reader, meridian_writer;
                CREATE OR REPLACE VIEW hidden AS SELECT 2 n""");
        grant("readwrite");

        assertThatThrownBy(() -> as("anna", "TABLE hidden")).hasMessageContaining("permission denied");
    }

    @Test
    void only_an_admin_can_drop_what_a_role_owns() {
        grant("admin");
        as("anna", """
                CREATE TABLE secrets AS SELECT 1 n; ALTER TABLE secrets ENABLE ROW LEVEL SECURITY;
                CREATE POLICY everyone ON secrets USING (true);
                CREATE POLICY no_reader ON secrets AS RESTRICTIVE TO meridian_reader USING (false);
                SET ROLE anna; DROP OWNED BY anna""");
        grant("read");

        assertThatThrownBy(() -> as("anna", "DROP OWNED BY meridian_reader")).hasMessageContaining("permission denied");
        assertThat(as("anna", "TABLE secrets")).isEmpty();
    }

    @Test
    void a_locked_role_does_not_keep_later_users_out() throws SQLException {
        grant("read");
        as("anna", "SELECT 1");
        try (Connection locker = Databases.connect(shop.port(0), "shop", "root", "secret")) {
            // With a prepared transaction, anna could hold this lock herself after she has lost her grant.
            Databases.query(locker, "BEGIN; ALTER ROLE anna PASSWORD 'x'");
            grant("readwrite");
            commands.pipe("secret\nsecret\n", "user", "add", "zoe", "--user", "root");
            commands.done("user grant zoe clerk --user root");

            await("t", () -> as("root", "SELECT to_regrole('zoe') IS NOT NULL"));
            assertThat(as("zoe", "SELECT 1")).isEqualTo("1");
            assertThatThrownBy(() -> as("anna", "SELECT 1")).hasCauseInstanceOf(SQLException.class);
        }
    }

    @Test
    void the_node_runs_no_function_of_an_admin() {
        grant("admin");
        as("anna", """
                CREATE SCHEMA trap; ALTER DATABASE shop SET search_path = public, trap, pg_catalog;
                CREATE FUNCTION trap.pg_database_size(name) RETURNS bigint LANGUAGE sql AS 'SELECT -7'""");

        assertThat(commands.done("sql show shop --output json --user anna"))
                .contains("public.t")
                .doesNotContain(": -7");
    }

    private Connection replicating(String user) {
        return Databases.connect(
                shop.port(0),
                "shop?replication=database&preferQueryMode=simple&assumeMinServerVersion=15",
                user,
                "secret");
    }

    @Test
    void an_admin_can_capture_changes() throws SQLException {
        grant("admin");

        try (Connection anna = replicating("anna")) {
            assertThat(Databases.query(anna, "CREATE_REPLICATION_SLOT \"feed\" TEMPORARY LOGICAL pgoutput"))
                    .isEqualTo("feed");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE_REPLICATION_SLOT s LOGICAL \"/tmp/library\"",
                "CREATE_REPLICATION_SLOT s LOGICAL \"pgoutput /../library\"",
                "CREATE_REPLICATION_SLOT s PHYSICAL",
                "START_REPLICATION 0/0",
                " BASE_BACKUP"
            })
    void replication_gives_an_admin_no_library_and_no_file(String command) throws SQLException {
        grant("admin");

        try (Connection anna = replicating("anna")) {
            assertThatThrownBy(() -> Databases.query(anna, command)).hasMessageContaining("only logical replication");
        }
    }

    @Test
    void a_pipeline_cannot_connect_as_a_superuser() {
        assertThatThrownBy(() -> Databases.query(
                        shop.port(0), "shop?ApplicationName=meridian-flow&assumeMinServerVersion=15", "root", ""))
                .hasMessageContaining("must not connect as a superuser");
    }

    @Test
    void a_superuser_is_not_the_systems_root_and_the_server_has_no_tcp_port() {
        as("root", "COPY (SELECT WHERE false) TO PROGRAM 'test $(id -u) != 0'");

        assertThat(as("root", "SHOW listen_addresses")).isEmpty();
    }

    @Test
    void a_new_user_does_not_inherit_the_grants_of_a_deleted_one() {
        Runnable add = () -> Stream.of("user add carl", "user grant carl clerk")
                .forEach(line -> commands.pipe("secret\nsecret\n", (line + " --user root").split(" ")));
        grant("read");
        add.run();
        as("carl", "SELECT 1");
        as("root", "GRANT ALL ON t TO carl");

        commands.done("user delete carl --user root");
        await("", () -> as("root", "SELECT 1 FROM pg_roles WHERE rolname = 'carl'"));
        add.run();

        assertThatThrownBy(() -> as("carl", "DELETE FROM t")).hasMessageContaining("permission denied");
    }

    @Test
    void the_socket_of_the_server_requires_a_password() throws IOException {
        File folder = shop.cluster
                .dataFolder(0)
                .resolve("postgres")
                .toFile()
                .listFiles(each -> each.isDirectory() && each.getName().startsWith("shop-"))[0];
        try (SocketChannel server = SocketChannel.open(UnixDomainSocketAddress.of(folder + "/.s.PGSQL.5432"))) {
            server.write(ByteBuffer.wrap(Messages.login(
                    Messages.VERSION_3,
                    Map.of("user", "meridian_agent", "database", "postgres"),
                    new Password("guessed"))));
            server.shutdownOutput();

            assertThat(Channels.newInputStream(server).readAllBytes())
                    .asString(StandardCharsets.UTF_8)
                    .contains("password authentication failed");
        }
    }

    /** An admin's function in PL/Perl can read it. */
    @Test
    void the_environment_of_the_server_has_no_password() {
        as("root", "COPY (SELECT WHERE false) TO PROGRAM '! env | grep -qE [0-9a-f]{64}'");
    }

    @Test
    void a_changed_password_of_a_role_locks_nobody_out() {
        grant("read");
        as("anna", "ALTER ROLE anna PASSWORD 'own'");
        assertThat(as("anna", "SELECT 1")).isEqualTo("1");

        as("root", "ALTER ROLE meridian_agent PASSWORD 'dumped'; ALTER ROLE root VALID UNTIL '2000-01-01'");
        assertThat(as("root", "SELECT left(rolpassword, 16) FROM pg_authid WHERE rolname = 'meridian_agent'"))
                .isEqualTo("SCRAM-SHA-256$1:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"template0", "template1"})
    void an_admin_creates_a_database_that_has_the_same_grants(String template) {
        grant("admin");
        String name = "from_" + template;

        assertThatThrownBy(() -> Databases.query(shop.port(0), name, "anna", ""))
                .cause()
                .extracting("SQLState")
                .isEqualTo("3D000");
        Databases.query(shop.port(0), "postgres", "anna", "CREATE DATABASE " + name + " TEMPLATE " + template);
        Databases.query(shop.port(0), name, "anna", "CREATE TABLE t AS SELECT 7 n");
        assertThatThrownBy(() -> Databases.query(
                        shop.port(0), name, "anna", "SELECT pg_create_logical_replication_slot('s', '/tmp/library')"))
                .hasMessageContaining("permission denied");
        assertThat(commands.done("sql show shop --user anna")).contains(name);

        grant("read");

        assertThat(Databases.query(shop.port(0), name, "anna", "TABLE t")).isEqualTo("7");
        assertThat(List.of("DELETE FROM t", "CREATE TEMP TABLE x ()", "CREATE DATABASE x", "CREATE ROLE x"))
                .allSatisfy(sql -> assertThatThrownBy(() -> Databases.query(shop.port(0), name, "anna", sql))
                        .hasMessageContaining("permission denied"));
    }

    @Test
    void a_role_cannot_exceed_the_admin_who_creates_it() {
        grant("admin");
        as("root", "SELECT 1");
        as("anna", "CREATE ROLE helper CREATEDB; GRANT helper TO meridian_owner; GRANT SELECT ON t TO helper");

        assertThat(List.of(
                        "ALTER ROLE helper SUPERUSER",
                        "ALTER ROLE helper BYPASSRLS",
                        "GRANT root TO helper",
                        "GRANT meridian_agent TO helper",
                        "GRANT pg_execute_server_program TO helper",
                        "GRANT pg_read_server_files TO helper",
                        "GRANT pg_write_server_files TO helper",
                        "GRANT pg_read_all_data TO helper",
                        "CREATE ROLE other IN ROLE pg_write_all_data",
                        "ALTER ROLE meridian_agent PASSWORD 'x'"))
                .allSatisfy(sql -> assertThatThrownBy(() -> as("anna", sql))
                        .hasMessageFindingMatch("permission denied|must be|does not exist"));
    }

    @Test
    void an_admin_gains_nothing_from_a_role_whose_user_becomes_root() {
        grant("admin");
        as("anna", "CREATE ROLE boss; GRANT boss TO anna");
        commands.pipe("secret\nsecret\n", "user", "add", "boss", "--user", "root");
        commands.done("user grant boss root --user root");

        assertThat(as("boss", "SHOW is_superuser")).isEqualTo("on");
        assertThatThrownBy(() -> as("anna", "SET ROLE boss")).hasMessageContaining("permission denied");
    }

    @Test
    void a_former_admin_keeps_no_membership_that_leads_to_the_owner() {
        grant("admin");
        as("root", "CREATE ROLE backdoor IN ROLE meridian_owner ROLE anna");

        grant("read");

        assertThatThrownBy(() -> as("anna", "SET ROLE meridian_owner")).hasMessageContaining("permission denied");
    }

    @Test
    void an_extension_that_needs_a_superuser_is_created_if_the_operator_allows_it() {
        Path file = shop.cluster.home().resolve("maps.yaml");
        UnaryOperator<String> applying = extensions -> {
            String text = "{name: maps, databases: {maps: {extensions: [" + extensions + "]}}}";
            Machine.disk().replace(file, Bytes.utf8(text).array());
            return "apply " + file + " --user root";
        };

        assertThat(commands.fails(applying.apply("file_fdw"))).contains("file_fdw is not in postgres.extensions");
        assertThat(commands.fails(applying.apply("absent"))).contains("has no extension absent");
        commands.done(applying.apply("citext"));
        commands.done(applying.apply("citext, earthdistance"));

        assertThat(Databases.query(shop.port(0), "maps", "root", "SELECT earth() > 0 AND 'a'::citext = 'A'"))
                .isEqualTo("t");
        commands.done("sql delete maps --yes --user root");
    }

    @Test
    void a_disabled_role_of_a_user_is_restored() {
        grant("read");
        as("anna", "SELECT 1");
        as("root", "ALTER ROLE anna NOLOGIN");

        assertThat(as("anna", "SELECT 1")).isEqualTo("1");
    }

    @Test
    void a_client_that_names_no_database_gets_the_only_one_of_its_user() {
        grant("read");

        assertThat(Databases.query(shop.port(0), "", "anna", "SELECT current_database()"))
                .isEqualTo("shop");
    }

    @Test
    void a_pooled_connection_has_the_users_current_rights() throws SQLException {
        grant("admin");
        try (Connection admin = Databases.connect(shop.port(0), "shop.pooler", "anna", "secret")) {
            assertThat(Databases.query(admin, "SELECT session_user || ' ' || current_user"))
                    .isEqualTo("anna meridian_owner");

            grant("read");

            assertThatThrownBy(() -> Databases.query(shop.port(0), "shop.pooler", "anna", "DELETE FROM t"))
                    .hasMessageContaining("permission denied");
            Databases.awaitClosed(admin);
        }
    }

    @Test
    void a_superuser_is_not_led_into_a_server_by_a_name_that_its_admin_has_taken() {
        grant("admin");
        as("anna", "CREATE DATABASE payroll");
        commands.done("sql create second --user root");

        assertThatThrownBy(() -> Databases.query(shop.port(0), "payroll", "root", ""))
                .hasMessageContaining("connect to shop.payroll");
        assertThat(Databases.query(shop.port(0), "shop.payroll", "root", "SHOW cluster_name"))
                .isEqualTo("shop");
        commands.done("sql delete second --yes --user root");
    }

    @ParameterizedTest
    @CsvSource({"ROLE meridian_reader, role", "DATABASE shop, database"})
    void the_status_names_what_was_renamed_although_the_node_needs_it(String object, String kind) {
        String name = object.split(" ", 2)[1];
        Databases.query(shop.port(0), "shop.postgres", "root", "ALTER " + object + " RENAME TO gone");
        try {
            commands.until("sql list --user root", "degraded: n1: " + kind + " " + name + " was dropped or renamed");
        } finally {
            Databases.query(shop.port(0), "shop.postgres", "root", "ALTER " + kind + " gone RENAME TO " + name);
        }
        commands.until("sql list --user root", "shop .* ready");
    }

    @Test
    void only_admins_see_the_statements() {
        as("root", "SELECT pg_sleep(0.3) AS confidential");

        grant("admin");
        assertThat(commands.done("sql show shop --user anna"))
                .containsPattern("(?s)Slowest statements.*AS confidential");
        grant("read");
        assertThat(commands.done("sql show shop --output json --user anna")).doesNotContain("confidential");
    }

    @Test
    void a_wrong_password_is_refused() {
        assertThatThrownBy(() -> Databases.connect(shop.port(0), "shop", "root", "wrong"))
                .hasMessageContaining("password authentication failed");
    }

    /** More clients log in at once than may wait for a check of their password. */
    @Test
    void a_password_that_cannot_be_checked_is_not_reported_as_wrong() {
        List<CompletableFuture<String>> logins = Stream.generate(() -> Tasks.supply(this::sqlStateOfLogin))
                .limit(40)
                .toList();

        assertThat(logins).map(CompletableFuture::join).containsOnly("00000", "57P03");
    }

    private String sqlStateOfLogin() {
        try (Connection _ = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + shop.port(0) + "/shop", "root", "secret")) {
            return "00000";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    @Test
    void a_user_without_rights_learns_no_names() {
        for (String name : List.of("shop", "absent", "postgres")) {
            assertThatThrownBy(() -> Databases.query(shop.port(0), name, "anna", ""))
                    .hasMessageContaining("permission denied for database \"" + name);
            List.of(
                            "create",
                            "show",
                            "logs",
                            "backup",
                            "restart",
                            "switchover",
                            "delete --yes",
                            "set --home x",
                            "restore --as x")
                    .forEach(command -> assertThat(commands.fails("sql " + command + " " + name + " --user anna"))
                            .contains("Permission denied"));
        }
        assertThat(commands.done("sql list --user anna")).doesNotContain("shop");
    }

    @Test
    void a_revoked_grant_ends_a_running_query() throws SQLException {
        grant("read");
        String sleeping = "SELECT usename FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
        try (Connection anna = Databases.connect(shop.port(0), "shop", "anna", "secret")) {
            CompletableFuture<String> query = CompletableFuture.supplyAsync(
                    () -> Databases.query(anna, "SELECT pg_sleep(600)"), Thread::startVirtualThread);
            await("anna", () -> as("root", sleeping));

            revoke();

            assertThatThrownBy(query::join).hasRootCauseInstanceOf(EOFException.class);
            await("", () -> as("root", sleeping));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "shared_preload_libraries=x, requires the root role",
        "archive_command=x, is managed",
        "synchronous_commit=off, is managed",
        "work_mem=much, invalid value",
        "shared_buffers=7TB, more than half",
        "enable_nothing=on, unrecognized"
    })
    void a_harmful_parameter_is_refused(String parameter, String error) {
        grant("admin");

        assertThat(commands.fails("sql set shop " + parameter + " --user anna")).contains(error);
    }

    @Test
    void at_the_disk_reserve_transactions_are_read_only() {
        shop.cluster.setFreeDisk(0, 0.09);
        try {
            await("on", () -> as("root", "SHOW transaction_read_only"));
        } finally {
            shop.cluster.setFreeDisk(0, 1);
        }
        await("off", () -> as("root", "SHOW transaction_read_only"));
    }

    @Test
    void expired_backups_are_deleted_with_their_wal_and_the_newest_still_restores() {
        commands.done("sql backup shop --user root");
        List<String> old = objects("shop-").stream()
                .filter(key -> !key.contains("/history/"))
                .toList();
        as("root", "INSERT INTO t VALUES (77)");
        commands.done("sql backup shop --user root");

        commands.done("sql set shop --retention 1s --user root");

        await(List.of(), () -> objects("shop-").stream().filter(old::contains).toList());
        assertThat(commands.fails("sql restore shop --to 2020-01-01T00:00:00Z --as copy --user root"))
                .contains("earliest restorable time");
        commands.done("sql restore shop --as copy --user root");
        assertThat(Databases.query(shop.port(0), "copy", "root", "SELECT max(n) FROM t"))
                .isEqualTo("77");
    }

    @Test
    void a_purged_database_leaves_no_files_and_no_objects() {
        commands.done("sql create gone --user root");
        commands.done("sql backup gone --user root");

        commands.done("sql delete gone --yes --user root");
        assertThat(commands.fails("sql purge gone --yes --user anna")).containsIgnoringCase("denied");
        commands.done("sql purge gone --yes --user root");

        await(List.of(), () -> objects("gone-"));
        await(
                0,
                () -> Objects.requireNonNull(shop.cluster
                                .dataFolder(0)
                                .resolve("postgres")
                                .toFile()
                                .list((_, name) -> name.startsWith("gone")))
                        .length);
    }

    @Test
    void a_restored_database_keeps_its_prepared_transactions_also_if_they_are_no_longer_allowed() {
        commands.done("sql create bank max_prepared_transactions=5 --user root");
        try {
            Databases.query(
                    shop.port(0), "bank", "root", "BEGIN; CREATE TABLE u AS SELECT 7; PREPARE TRANSACTION 'open'");
            commands.done("sql backup bank --user root");
            commands.done("sql set bank max_prepared_transactions=0 --user root");

            commands.done("sql restore bank --as bank2 --user root");

            Databases.query(shop.port(0), "bank2", "root", "COMMIT PREPARED 'open'");
            assertThat(Databases.query(shop.port(0), "bank2", "root", "TABLE u"))
                    .isEqualTo("7");
        } finally {
            commands.run("sql delete bank2 --yes --user root");
            commands.done("sql delete bank --yes --user root");
        }
    }

    @Test
    void a_new_database_starts_with_the_parameters_that_need_a_restart() {
        commands.done("sql create large max_connections=123 --user root");
        try {
            assertThat(Databases.query(shop.port(0), "large", "root", "SHOW max_connections"))
                    .isEqualTo("123");
        } finally {
            commands.done("sql delete large --yes --user root");
        }
    }

    @Test
    void a_database_whose_parameters_are_rejected_is_not_created() {
        assertThat(commands.fails("sql create odd work_mem=much --user root"))
                .contains("PostgreSQL rejects the parameters");

        assertThat(commands.done("sql list --user root")).doesNotContain("odd");
    }
}

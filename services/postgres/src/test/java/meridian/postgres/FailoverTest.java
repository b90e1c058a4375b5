package meridian.postgres;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.base.Machine;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Replica;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three regions, each with one node. */
@Tag("process")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FailoverTest {
    @AutoClose
    private final Databases shop = new Databases(
            TestCluster.inRegions("eu", "us", "ap"), "failover-timeout: 1s, failback-after: 1h, lag-max: 2s");

    private final ClusterCommands commands = shop.commands;
    private int primary;
    private int standby;

    @BeforeEach
    void reset() {
        primary = shop.ready();
        standby = (primary + 1) % 3;
        shop.query(primary, "TRUNCATE t; INSERT INTO t VALUES (1)");
    }

    private String rows(int node) {
        return shop.query(node, "SELECT n FROM t ORDER BY n");
    }

    private String readOnly(int node, String sql) {
        return shop.asSuperuser(node, true, sql);
    }

    private void loseDisk(int node) {
        shop.cluster.stop(node);
        Machine.disk().delete(shop.cluster.dataFolder(node).resolve("postgres"));
    }

    @Test
    void an_isolated_primary_acknowledges_nothing_and_is_rewound() throws SQLException {
        List<Replica> before = shop.voters();
        try (Connection old = shop.open(primary)) {
            shop.cluster.cut(primary);
            assertThatThrownBy(() -> Databases.query(old, "INSERT INTO t VALUES (2)"))
                    .hasMessageContaining("I/O error");
            shop.awaitFailover(primary);
            shop.query(standby, "INSERT INTO t VALUES (3)");
        } finally {
            shop.cluster.heal(primary);
        }

        assertThat(shop.voters()).isEqualTo(before);
        await("1,3", () -> readOnly(primary, "SELECT n FROM t ORDER BY n"));
        assertThat(ReplicaFiles.of(shop, primary, shop.health(0).database().id())
                        .divergedWal())
                .isNotEmpty();
    }

    @Test
    void without_access_control_a_superuser_needs_the_owners_secret() {
        assertThatThrownBy(() ->
                        Databases.connect(shop.port(0), "shop", "root", "guess").close())
                .hasMessageContaining("owner's secret");
        assertThat(ClusterCommands.failsWithoutSecret(shop.cluster, "sql set shop session_preload_libraries=plpgsql"))
                .contains("owner's secret");
    }

    @Test
    void a_logical_slot_prevents_a_planned_change_of_the_primary_and_survives_a_restart() {
        shop.asSuperuser(primary, false, "SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");
        try {
            commands.until("sql show shop", "slots not synchronized");
            assertThat(commands.fails("sql switchover shop")).contains("would lose logical replication slots (feed)");
            assertThat(commands.fails("member remove n" + (primary + 1))).contains("(feed)");

            shop.cluster.stop();
            shop.cluster.start();

            assertThat(shop.ready()).isEqualTo(primary);

            commands.until("sql show shop", "slots not synchronized");
            shop.cluster.restart(primary);

            assertThat(shop.ready())
                    .as("the primary after a restart of only its node")
                    .isEqualTo(primary);
        } finally {
            shop.asSuperuser(primary, false, "SELECT pg_drop_replication_slot('feed')");
        }
    }

    @Test
    void a_switchover_closes_connections_and_moves_the_home() throws SQLException {
        try (Connection old = shop.open(standby)) {
            assertThat(commands.done("sql switchover shop --to n" + (standby + 1)))
                    .contains("its home is " + List.of("eu", "us", "ap").get(standby));
            Databases.awaitClosed(old);
        }

        assertThat(shop.ready()).isEqualTo(standby);
        assertThat(rows(primary)).isEqualTo("1");
    }

    @Test
    void a_switchover_waits_for_a_successor_that_receives_the_last_wal_slowly() {
        String receiver = readOnly(standby, "SELECT pid FROM pg_stat_wal_receiver");
        readOnly(
                standby,
                "COPY (SELECT WHERE false) TO PROGRAM 'kill -STOP %1$s; (sleep 9; kill -CONT %1$s) >/dev/null 2>&1 &'"
                        .formatted(receiver));

        commands.done("sql switchover shop --to n" + (standby + 1));

        assertThat(shop.ready()).isEqualTo(standby);
    }

    @Test
    void a_pool_serves_more_clients_than_the_server_accepts_and_holds_them_through_a_switchover() throws SQLException {
        List<Connection> clients = IntStream.range(0, 210)
                .mapToObj(each -> Databases.connect(shop.port(each % 3), "shop.pooler?prepareThreshold=0", "any", ""))
                .toList();
        AtomicBoolean switched = new AtomicBoolean();
        List<CompletableFuture<Integer>> writers = clients.stream()
                .map(client -> CompletableFuture.supplyAsync(
                        () -> {
                            int inserts = 0;
                            for (boolean last = false; !last; inserts++) {
                                last = switched.get();
                                Databases.query(client, "INSERT INTO t SELECT 2 FROM pg_sleep(0.05)");
                            }
                            return inserts;
                        },
                        Thread::startVirtualThread))
                .toList();
        try {
            commands.done("sql switchover shop --to n" + (standby + 1));
        } finally {
            switched.set(true);
        }

        int acknowledged = writers.stream().mapToInt(CompletableFuture::join).sum();
        assertThat(shop.query(standby, "SELECT count(*) FROM t WHERE n = 2")).isEqualTo(Integer.toString(acknowledged));
        assertThat(commands.done("sql show shop")).contains("the pool on n");
        for (Connection client : clients) {
            client.close();
        }
    }

    @Test
    void a_pooled_query_can_be_cancelled() throws SQLException {
        try (Connection client = Databases.connect(shop.port(standby), "shop.pooler", "any", "");
                Statement statement = client.createStatement()) {
            statement.setQueryTimeout(1);

            assertThatThrownBy(() -> statement.execute("SELECT pg_sleep(600)"))
                    .hasMessageContaining("canceling statement");
        }
    }

    @Test
    void the_sessions_have_their_clients_addresses_and_a_lock_names_its_holder() throws SQLException {
        try (Connection holder = shop.open(standby);
                Connection waiter = shop.open(primary)) {
            String pid = Databases.query(holder, "SELECT pg_backend_pid()");
            Databases.query(holder, "BEGIN; LOCK t");
            CompletableFuture<String> blocked =
                    CompletableFuture.supplyAsync(() -> Databases.query(waiter, "TABLE t"), Thread::startVirtualThread);

            commands.until(
                    "sql show shop",
                    "(?s)" + pid + " +meridian +shop +127.0.0.1 +idle in transaction.*public.t +AccessShareLock +"
                            + pid);

            Databases.query(holder, "COMMIT");
            assertThat(blocked.join()).isEqualTo("1");
        }
    }

    @Test
    void a_crashed_server_is_replaced_in_a_new_epoch() {
        long epoch = shop.health(0).database().topology().epoch();

        assertThatThrownBy(() -> shop.asSuperuser(0, false, "COPY t TO PROGRAM 'kill -9 $PPID'"))
                .hasMessageContaining("I/O error");

        await(true, () -> shop.health(0).database().topology().epoch() > epoch);
        assertThat(rows(shop.ready())).isEqualTo("1");
    }

    @Test
    void a_hung_postmaster_is_replaced() {
        shop.asSuperuser(0, false, "COPY (SELECT WHERE false) TO PROGRAM 'kill -STOP $(head -n 1 postmaster.pid)'");

        shop.awaitFailover(primary);

        assertThat(rows(shop.ready())).isEqualTo("1");
    }

    @Test
    void a_primary_that_lost_its_disk_rejoins_as_a_new_replica() {
        List<Replica> before = shop.voters();

        loseDisk(primary);
        shop.cluster.start();

        shop.awaitFailover(primary);
        assertThat(shop.voters()).filteredOn(before::contains).hasSize(2);
        assertThat(rows(primary)).isEqualTo("1");
    }

    @Test
    void a_standby_that_lacks_commits_is_promoted_only_by_force() {
        shop.cluster.stop(standby);
        shop.query(primary, "INSERT INTO t VALUES (2)");
        loseDisk((standby + 1) % 3);
        loseDisk(primary);
        shop.cluster.start();
        commands.until("sql list", "unavailable: a failover needs the intact data of 2 of");
        assertThatThrownBy(() -> rows(standby)).hasMessageContaining("is unavailable");

        commands.done("sql switchover shop --accept-data-loss --to n" + (standby + 1));

        assertThat(rows(shop.ready())).isEqualTo("1");
    }

    @Test
    void the_read_only_port_leaves_a_lagging_standby() {
        await(
                "t",
                () -> readOnly(
                        standby,
                        "SELECT pg_is_in_recovery() AND current_setting('primary_slot_name') LIKE '%n" + (standby + 1)
                                + "'"));
        assertThatThrownBy(() -> readOnly(standby, "DELETE FROM t")).hasMessageContaining("read-only transaction");
        readOnly(standby, "SELECT pg_wal_replay_pause()");

        shop.query(primary, "INSERT INTO t VALUES (2)");

        await(
                true,
                () -> Optional.ofNullable(shop.health(0).statuses().get("n" + (standby + 1)))
                                .map(InstanceStatus::lagMillis)
                                .orElse(0L)
                        > 3500);
        assertThat(readOnly(standby, "SELECT count(*) FROM t")).isEqualTo("2");
        commands.done("sql switchover shop");
    }

    @Test
    void a_standby_beyond_the_limit_of_its_slot_takes_a_new_copy() {
        List<Replica> before = shop.voters();
        commands.done("sql set shop max_slot_wal_keep_size=32MB wal_keep_size=0");
        shop.cluster.stop(standby);
        String segment = shop.query(primary, "SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
        await("", () -> {
            shop.asSuperuser(primary, false, "UPDATE t SET n = 1; SELECT pg_switch_wal(); CHECKPOINT");
            return shop.asSuperuser(primary, false, "SELECT name FROM pg_ls_waldir() WHERE name = '" + segment + "'");
        });
        shop.cluster.start();
        commands.done("sql set shop max_slot_wal_keep_size= wal_keep_size=");

        assertThat(shop.voters()).filteredOn(before::contains).hasSize(2);
    }

    /** Any user can do this, with long warnings from two sessions at once. A program does it reliably. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "walreceiver: FATAL:  requested WAL segment 1 has already been removed",
                "startup: WARNING:  hot standby is not possible because of insufficient parameter settings"
            })
    void a_forged_log_line_neither_replaces_nor_restarts_a_standby(String line) {
        Supplier<InstanceStatus> status =
                () -> Objects.requireNonNull(shop.health(0).statuses().get("n" + (standby + 1)));
        long starts = status.get().starts();
        await(
                "t",
                () -> readOnly(standby, "SELECT current_setting('primary_slot_name') LIKE '%n" + (standby + 1) + "'"));

        readOnly(standby, "COPY (SELECT WHERE false) TO PROGRAM 'echo \"a b c [1] " + line + "\" >&2'");
        commands.until("sql logs shop --node n" + (standby + 1), line);
        for (int poll = 0; poll < 2; poll++) {
            Position before = status.get().report().position();
            shop.query(primary, "INSERT INTO t VALUES (2)");
            await("a later report", () -> status.get().report().position(), now -> now.lsn() > before.lsn());
        }

        assertThat(status.get().starts()).isEqualTo(starts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"150", "60"})
    void a_restart_applies_a_parameter_that_standbys_depend_on(String connections) {
        commands.done("sql set shop max_connections=" + connections);
        commands.until("sql show shop", "Pending restart: max_connections");

        commands.done("sql restart shop");

        assertThat(shop.ready()).isEqualTo(primary);
        assertThat(shop.query(0, "SHOW max_connections")).isEqualTo(connections);
    }

    @Test
    void a_query_is_canceled_through_another_node_than_the_primary() throws SQLException {
        try (Connection connection = shop.open(standby);
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            assertThatThrownBy(() -> statement.execute("SELECT pg_sleep(20)"))
                    .hasMessageContaining("due to user request");
        }
    }

    @Test
    void a_value_larger_than_the_window_passes_between_nodes() {
        String value = "0123456789abcdef".repeat(1 << 19);

        assertThat(shop.query(standby, "SELECT '" + value + "'")).isEqualTo(value);
    }

    @Test
    void a_restore_has_exactly_the_commits_before_its_time_on_each_side_of_a_failover() {
        commands.done("sql backup shop");
        String now = "SELECT to_json(clock_timestamp()) #>> '{}'";
        shop.query(primary, "INSERT INTO t VALUES (2)");
        String first = shop.query(primary, now);
        shop.query(primary, "INSERT INTO t VALUES (3)");
        shop.cluster.cut(primary);
        shop.awaitFailover(primary);
        shop.query(standby, "INSERT INTO t VALUES (4)");
        String second = shop.query(standby, now);
        shop.query(standby, "INSERT INTO t VALUES (5)");
        shop.cluster.heal(primary);
        shop.ready();

        Map.of(" --to " + first, "1,2", " --to " + second, "1,2,3,4", "", "1,2,3,4,5")
                .forEach((time, rows) -> {
                    commands.done("sql restore shop --as copy" + time);
                    commands.done("sql switchover copy");
                    assertThat(Databases.query(shop.port(0), "copy", "any", "SELECT n FROM t ORDER BY n"))
                            .isEqualTo(rows);
                    commands.done("sql delete copy --yes");
                });
    }
}

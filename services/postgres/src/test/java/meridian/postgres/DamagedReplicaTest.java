package meridian.postgres;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Damages the files of a database on three nodes. */
@Tag("process")
@Timeout(240)
class DamagedReplicaTest {
    @AutoClose
    private final Databases shop = new Databases(TestCluster.ofSize(3), "failover-timeout: 1s, failback-after: 1h");

    private final ClusterCommands commands = shop.commands;
    private final String id = shop.health(0).database().id();
    private final int primary = shop.ready();
    private final int standby = (primary + 1) % 3;
    private final int third = (primary + 2) % 3;

    /** A byte of the WAL. */
    private record Location(String file, long offset) {}

    @BeforeEach
    void commitFirstRow() {
        shop.query(primary, "INSERT INTO t VALUES (1)");
    }

    private ReplicaFiles files(int node) {
        return ReplicaFiles.of(shop, node, id);
    }

    private String rows() {
        return shop.query(shop.ready(), "SELECT n FROM t ORDER BY n");
    }

    /** Commits the rows 2 and 3, and returns a byte of the first of these commits. */
    private Location commitInTwoSegments() {
        shop.asSuperuser(primary, false, "CHECKPOINT");
        String lsn = shop.query(primary, "INSERT INTO t VALUES (2) RETURNING pg_current_wal_insert_lsn() - 1");
        String[] found = shop.query(
                        primary,
                        "SELECT file_name || ' ' || file_offset FROM pg_walfile_name_offset('" + lsn + "'::pg_lsn - 8)")
                .split(" ", 2);
        shop.asSuperuser(primary, false, "SELECT pg_switch_wal()");
        shop.query(primary, "INSERT INTO t VALUES (3)");
        return new Location("pg_wal/" + found[0], Long.parseLong(found[1]));
    }

    /** The primary is the last, so that there is no failover. */
    private void killAll() {
        for (int node : List.of(third, standby, primary)) {
            if (shop.cluster.runningNodes().contains(node)) {
                shop.cluster.kill(node);
            }
        }
    }

    /** Returns the file of a table with 20,000 rows, which all replicas have written to disk. */
    private String fillTable() {
        shop.query(primary, "INSERT INTO t SELECT generate_series(2, 20000)");
        shop.asSuperuser(primary, false, "CHECKPOINT");
        String redo = shop.asSuperuser(primary, false, "SELECT redo_lsn FROM pg_control_checkpoint()");
        for (int node : List.of(standby, third)) {
            await(
                    "t",
                    () -> shop.onReplica(
                            node, id, "CHECKPOINT; SELECT redo_lsn >= '" + redo + "' FROM pg_control_checkpoint()"));
        }
        return shop.query(primary, "SELECT pg_relation_filepath('t')");
    }

    private String count() {
        return shop.query(shop.ready(), "SELECT count(*) FROM t");
    }

    @Test
    void a_flipped_bit_in_the_wal_of_a_crashed_primary_loses_nothing_and_leaves_the_archive_whole() {
        commands.done("sql backup shop");
        shop.cluster.stop(third);
        Location commit = commitInTwoSegments();
        killAll();
        files(primary).flipBit(commit.file, commit.offset);

        shop.cluster.start();

        assertThat(rows()).isEqualTo("1,2,3");
        commands.done("sql restore shop --as copy --survive none");
        assertThat(Databases.query(shop.port(0), "copy", "any", "SELECT n FROM t ORDER BY n"))
                .isEqualTo("1,2,3");
        commands.done("sql delete copy --yes");
    }

    @Test
    void a_primary_that_returns_from_an_older_snapshot_does_not_lead() {
        files(primary).snapshot();
        shop.query(primary, "INSERT INTO t VALUES (2)");
        shop.cluster.stop();
        files(primary).revert();

        shop.cluster.start();

        assertThat(rows()).isEqualTo("1,2");
    }

    @Test
    void a_primary_that_cannot_start_is_rebuilt_however_often_it_has_tried() {
        List<Replica> before = shop.voters();
        shop.cluster.stop();
        files(primary).flipBit("global/pg_control", 40);

        shop.cluster.start();

        awaitNewCopy(before, primary);
        assertThat(rows()).isEqualTo("1");
    }

    @Test
    void a_switchover_to_a_standby_with_half_of_a_table_is_refused_and_the_standby_is_rebuilt() {
        List<Replica> before = shop.voters();
        files(standby).halve(fillTable());

        assertThat(commands.fails("sql switchover shop --to n" + (standby + 1))).contains("is damaged", "lacks page");

        await("a new copy", shop::voters, voters -> !voters.equals(before));
        commands.done("sql switchover shop --to n" + (standby + 1));
        assertThat(count()).isEqualTo("20000");
    }

    @Test
    void a_standby_with_half_of_a_table_that_wins_a_failover_hands_over_before_it_serves() {
        String table = fillTable();
        shop.cluster.stop(third);
        shop.query(primary, "CREATE TABLE other (); INSERT INTO other DEFAULT VALUES");
        shop.cluster.kill(primary);
        files(standby).halve(table);

        shop.cluster.startOnly(third);

        shop.awaitFailover(primary);
        assertThat(shop.query(third, "SELECT count(*) FROM t, (SELECT FROM other LIMIT 1) other"))
                .isEqualTo("20000");
    }

    /** Each replica can only prove its damage with the answer of one that is checking itself. */
    @Test
    void replicas_that_each_lack_half_of_another_table_serve_none_of_them_until_the_loss_is_accepted() {
        List<String> tables = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            shop.query(primary, "CREATE TABLE t" + node + " AS SELECT generate_series(1, 20000) n");
            tables.add(shop.query(primary, "SELECT pg_relation_filepath('t" + node + "')"));
        }
        fillTable();
        shop.cluster.stop();
        for (int node = 0; node < 3; node++) {
            files(node).halve(tables.get(node));
        }

        shop.cluster.start();

        String all = "SELECT (SELECT count(*) FROM t0) + (SELECT count(*) FROM t1) + (SELECT count(*) FROM t2)";
        await(
                "a primary",
                () -> shop.health(0).statuses().values(),
                statuses -> statuses.stream().anyMatch(status -> status.report().role() == Report.Role.PRIMARY));
        assertThatThrownBy(() -> shop.query(0, all)).hasMessageContaining("is unavailable");
        commands.until("sql show shop", "(?s)unavailable.*lacks page.*lacks page.*lacks page");
        assertThat(commands.done("sql list")).contains("--accept-data-loss");
        String other = "n" + (shop.health(0).database().topology().isPrimaryOn("n1") ? 2 : 1);
        assertThat(commands.fails("sql rebuild shop " + other)).contains("The primary is damaged");

        commands.done("sql switchover shop --accept-data-loss --to n1");

        shop.ready();
        for (int node = 0; node < 3; node++) {
            int replica = node;
            await(
                    "t",
                    () -> shop.onReplica(
                            replica,
                            id,
                            "SELECT (SELECT count(*) FROM public.t0) < 20000 AND (SELECT count(*) FROM public.t1) = 20000"));
        }
    }

    /** The recovery extends the table again, so it has its full size, but zeros in the middle. */
    @Test
    void a_crashed_primary_with_half_of_a_table_that_has_grown_since_does_not_serve_it() {
        String table = fillTable();
        shop.query(primary, "INSERT INTO t SELECT generate_series(20001, 25000)");
        killAll();
        files(primary).halve(table);

        shop.cluster.start();

        await("a primary", () -> shop.health(primary), Health::commits);
        assertThat(shop.query(primary, "SELECT count(*) FROM t")).isEqualTo("25000");
    }

    @Test
    void a_primary_with_a_damaged_page_hands_over_and_is_rebuilt() {
        List<Replica> before = shop.voters();
        String table = fillTable();
        shop.cluster.stop();
        files(primary).flipBit(table, 20_000);

        shop.cluster.start();

        awaitNewCopy(before, primary);
        assertThat(count()).isEqualTo("20000");
    }

    @Test
    void a_replica_that_has_forgotten_a_commit_or_its_identity_is_rebuilt() {
        List<Replica> before = shop.voters();
        long transaction = Long.parseLong(shop.query(primary, "INSERT INTO t VALUES (0) RETURNING xmin"));
        fillTable();
        shop.cluster.stop();
        files(primary).flipBit("pg_xact/0000", transaction / 4, (int) (transaction % 4) * 2);
        Machine.disk().overwrite(files(standby).identityFile(), 21, new byte[] {'x'});

        shop.cluster.start();

        awaitNewCopy(before, primary);
        awaitNewCopy(before, standby);
        assertThat(count()).isEqualTo("20001");
    }

    @Test
    void a_standby_that_needs_wal_which_is_damaged_on_the_primary_gets_a_new_copy() {
        shop.cluster.stop(third);
        Location commit = commitInTwoSegments();
        files(primary).flipBit(commit.file, commit.offset);

        shop.cluster.start();

        assertThat(rows()).isEqualTo("1,2,3");
        await("3", () -> shop.onReplica(third, id, "SELECT max(n) FROM public.t"));
    }

    @Test
    void a_table_that_is_shortened_while_nobody_reads_it_is_found_by_the_scheduled_check() {
        List<Replica> before = shop.voters();
        shop.cluster.stop(standby);
        Path config = shop.cluster.configFile(standby);
        String settings = Bytes.wrap(Machine.disk().read(config)).toUtf8();
        Machine.disk()
                .replace(
                        config,
                        Bytes.utf8(settings.replaceFirst("failback-after: \"?1h\"?", "verify-every: 1s"))
                                .array());
        shop.cluster.start();
        shop.ready();

        files(standby).halve(fillTable());

        awaitNewCopy(before, standby);
    }

    @Test
    void a_deleted_file_of_the_catalog_is_repaired() {
        List<Replica> before = shop.voters();
        String catalog = shop.query(primary, "SELECT pg_relation_filepath('pg_authid')");
        shop.cluster.stop();
        Machine.disk().delete(files(primary).file(catalog));

        shop.cluster.start();

        awaitNewCopy(before, primary);
        assertThat(rows()).isEqualTo("1");
    }

    private void awaitNewCopy(List<Replica> before, int node) {
        await("a new copy", shop::voters, voters -> !voters.contains(before.get(node)));
        assertThat(shop.cluster.component(node, "postgres").status().toString())
                .contains("was damaged, and was rebuilt");
    }

    @Test
    void with_damaged_wal_on_a_majority_the_database_is_unavailable_until_the_loss_is_accepted() {
        shop.cluster.stop(third);
        Location commit = commitInTwoSegments();
        awaitRecorded();
        killAll();
        files(primary).flipBit(commit.file, commit.offset);
        files(standby).flipBit(commit.file, commit.offset);

        shop.cluster.start();

        commands.until("sql show shop", "(?s)unavailable.*its WAL is damaged.*its WAL is damaged.*its WAL is damaged");
        assertThatThrownBy(() -> shop.query(third, "TABLE t")).hasMessageContaining("is unavailable");
        commands.done("sql switchover shop --accept-data-loss --to n" + (third + 1));
        assertThat(rows()).isEqualTo("1");
        assertThat(files(standby).divergedWal()).hasSize(2);
    }

    @Test
    void with_a_reverted_majority_the_database_is_unavailable_until_the_loss_is_accepted() {
        shop.cluster.stop(third);
        files(primary).snapshot();
        files(standby).snapshot();
        shop.query(primary, "INSERT INTO t VALUES (2)");
        awaitRecorded();
        shop.cluster.stop();
        files(primary).revert();
        files(standby).revert();

        shop.cluster.start();

        await(
                "all are fenced",
                () -> shop.health(0).statuses().values().stream()
                        .filter(status -> status.report().role() == Report.Role.FENCED && !status.justStarted())
                        .count(),
                fenced -> fenced == 3);
        assertThat(commands.done("sql list")).contains("unavailable: no replica that responds has the commits up to");
        commands.done("sql switchover shop --accept-data-loss --to n" + (primary + 1));
        assertThat(rows()).isEqualTo("1");
    }

    @Test
    void a_replica_that_returns_late_with_lost_commits_reports_them_and_keeps_its_files() {
        shop.cluster.stop(third);
        files(primary).snapshot();
        shop.query(primary, "INSERT INTO t VALUES (2)");
        shop.cluster.stop();
        files(primary).revert();
        shop.cluster.startOnly(primary, third);
        // The store has not recorded the last second's commits.
        Database database = await(
                "an election",
                () -> shop.health(third).database(),
                found -> !found.topology().elected());
        shop.catalog(third).replaceWithLoss(database, database);
        await("a primary", () -> shop.health(third), Health::commits);

        shop.cluster.start();

        commands.until(
                "sql list", "degraded: n" + (standby + 1) + ": it has WAL up to .* may include acknowledged commits");
        assertThat(shop.cluster.component(standby, "postgres").status().toString())
                .contains("may have lost commits");
        assertThat(shop.onReplica(standby, id, "SELECT max(n) FROM public.t")).isEqualTo("2");
        commands.done("sql rebuild shop n" + (standby + 1));
        assertThat(rows()).isEqualTo("1");
        assertThat(files(standby).divergedWal()).isNotEmpty();

        shop.cluster.stop(standby);
        files(standby).backdateDivergedWal(8);
        shop.cluster.start();
        await("the kept WAL expires", () -> files(standby).divergedWal(), List::isEmpty);
    }

    /** Waits until the store and the standby have recorded the last commit. */
    private void awaitRecorded() {
        long lsn = Position.parseLsn(shop.query(primary, "SELECT pg_current_wal_flush_lsn()"));
        await(
                true,
                () -> shop.catalog(primary).committed(id).lsn() >= lsn
                        && shop.health(primary).statuses().values().stream()
                                .allMatch(status -> status.report().position().lsn() >= lsn));
    }

    @Test
    void a_crash_during_a_transaction_with_many_savepoints_leaves_a_primary_that_can_be_elected() throws SQLException {
        try (Connection open = shop.open(primary)) {
            Databases.query(open, "BEGIN;" + "SAVEPOINT s; INSERT INTO t VALUES (0);".repeat(100));
            fillTable();
            killAll();
        }
        shop.cluster.start();

        assertThat(count()).isEqualTo("20000");
    }
}

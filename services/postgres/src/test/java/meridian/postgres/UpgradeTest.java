package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Machine;
import meridian.postgres.server.Installation;
import meridian.server.Tasks;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** It needs two major versions of PostgreSQL. */
@Tag("conformance")
@Timeout(400)
class UpgradeTest {
    private final List<Integer> majors = Installation.find(List.of(), Machine.disk()).stream()
            .map(Installation::major)
            .distinct()
            .sorted()
            .toList();

    private Databases start() {
        assumeTrue(System.getenv("CI") != null || majors.size() > 1, "Install a second major version of PostgreSQL.");
        Databases shop = new Databases(TestCluster.inRegions("eu", "us", "ap"), "");
        shop.commands.done("sql delete shop --yes");
        shop.commands.done("sql create shop --major " + majors.getFirst());
        shop.query(0, "CREATE TABLE t (n int PRIMARY KEY); CREATE ROLE reporting");
        shop.ready();
        return shop;
    }

    private static int majorOf(Databases shop) {
        return Integer.parseInt(shop.query(0, "SHOW server_version_num")) / 10_000;
    }

    @Test
    void an_upgrade_under_load_keeps_each_acknowledged_commit_and_has_a_way_back() {
        try (Databases shop = start()) {
            shop.query(0, "CREATE DATABASE \"second one\"");
            Set<String> acknowledged = ConcurrentHashMap.newKeySet();
            AtomicBoolean done = new AtomicBoolean();
            CompletableFuture<?> load = Tasks.run(() -> {
                for (int n = 0; !done.get(); n++) {
                    try {
                        shop.query(n % 3, "INSERT INTO t VALUES (" + n + ")");
                        acknowledged.add(Integer.toString(n));
                    } catch (IllegalStateException _) {
                        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                    }
                }
            });
            try {
                assertThat(shop.commands.done("sql upgrade shop"))
                        .contains("A copy was upgraded", "has version " + majors.getLast());
                int count = acknowledged.size();
                Await.until("more commits", () -> acknowledged.size() > count + 10);
            } finally {
                done.set(true);
                load.join();
            }

            assertThat(majorOf(shop)).isEqualTo(majors.getLast());
            assertThat(shop.query(1, "TABLE t").split(",", -1)).containsAll(acknowledged);
            shop.query(0, "CREATE TABLE later (n int); ALTER ROLE reporting CONNECTION LIMIT 3");
            assertThat(shop.query(0, "SELECT has_table_privilege('meridian_reader', 'later', 'SELECT')"))
                    .isEqualTo("t");
            assertThat(shop.query(0, "SELECT has_function_privilege('reporting', 'lo_create(oid)', 'EXECUTE')"))
                    .isEqualTo("f");
            shop.commands.done("sql backup shop");
            shop.commands.done("sql switchover shop --to n" + ((shop.ready() + 1) % 3 + 1));

            shop.commands.done("sql upgrade shop --revert --yes");

            assertThat(majorOf(shop)).isEqualTo(majors.getFirst());
            assertThat(shop.query(0, "SELECT to_regclass('later') IS NULL AND count(*) > 0 FROM t"))
                    .isEqualTo("t");
            shop.ready();
        }
    }

    @Test
    void the_check_finds_what_cannot_be_upgraded_and_changes_nothing() {
        try (Databases shop = start()) {
            shop.query(0, "CREATE TABLE callbacks (f regproc)");
            shop.asSuperuser(0, false, "SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");
            shop.commands.until("sql upgrade shop --check", "would lose the logical replication slots .*feed");
            shop.asSuperuser(0, false, "SELECT pg_drop_replication_slot('feed')");

            shop.commands.until("sql upgrade shop", "nothing was changed: .*callbacks");

            assertThat(majorOf(shop)).isEqualTo(majors.getFirst());
            assertThat(shop.commands.fails("sql upgrade shop --to 99")).contains("Install PostgreSQL 99");
            assertThat(shop.commands.fails("sql upgrade shop --revert --yes")).contains("has not been upgraded");
        }
    }
}

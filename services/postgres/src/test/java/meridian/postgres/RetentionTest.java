package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Timeout(180)
class RetentionTest {
    private static String[] foldersOf(Databases shop) {
        return Objects.requireNonNull(
                shop.cluster.dataFolder(0).resolve("postgres").toFile().list());
    }

    @Test
    void a_deleted_database_comes_back_with_its_rows_and_its_archive() {
        try (Databases shop = new Databases(TestCluster.ofSize(1), "")) {
            shop.commands.done("sql backup shop");
            shop.query(0, "INSERT INTO t VALUES (1)");

            shop.commands.done("sql delete shop --yes");
            assertThat(shop.commands.done("sql deleted")).containsPattern("shop .* deleted");
            shop.cluster.restart(0);
            shop.commands.done("sql undelete shop");

            assertThat(shop.query(0, "TABLE t")).isEqualTo("1");
            shop.commands.done("sql restore shop --as copy");
            assertThat(Databases.query(shop.port(0), "copy", "any", "TABLE t")).isEqualTo("1");
        }
    }

    @Test
    void it_is_erased_when_its_time_is_over() {
        try (Databases shop = new Databases(TestCluster.ofSize(1).settings("cluster: {keep-deleted: 3s}"), "")) {
            shop.commands.done("sql delete shop --yes");
            assertThat(foldersOf(shop)).isNotEmpty();

            Await.until("its files are erased", () -> foldersOf(shop).length == 0);
            assertThat(shop.commands.fails("sql undelete shop")).contains("Deleted database");
        }
    }

    @Test
    @Tag("long")
    void doctor_names_a_slot_that_keeps_much_wal() {
        try (Databases shop = new Databases(TestCluster.ofSize(1), "")) {
            shop.commands.done("sql set shop --retention 0d");
            shop.asSuperuser(0, false, "SELECT pg_create_logical_replication_slot('forgotten', 'pgoutput')");
            for (int segment = 0; segment < 18; segment++) {
                shop.asSuperuser(0, false, "INSERT INTO t VALUES (1)");
                shop.asSuperuser(0, false, "SELECT pg_switch_wal()");
            }

            shop.commands.until("doctor", "slot forgotten of database shop has no client, and keeps 2");
            assertThat(shop.commands.done("sql show shop")).contains("The slot forgotten has no client");
        }
    }
}

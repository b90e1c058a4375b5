package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("process")
@Timeout(180)
class DatabaseBackupTest {
    @Test
    void a_deleted_database_returns_with_exactly_the_commits_before_the_backup() throws Exception {
        try (Databases shop = new Databases(TestCluster.ofSize(1), "")) {
            shop.commands.done("sql backup shop");
            shop.query(0, "INSERT INTO t VALUES (1)");
            MemoryBackup backup = new MemoryBackup("database").take(shop.cluster.node(0));
            shop.query(0, "INSERT INTO t VALUES (2)");

            backup.restore(shop.cluster.node(0), "shop", "copy");
            shop.commands.done("sql delete shop --yes");
            backup.restore(shop.cluster.node(0), "shop", "shop");

            assertThat(Databases.query(shop.port(0), "copy", "any", "SELECT n FROM t"))
                    .isEqualTo("1");
            assertThat(shop.query(0, "SELECT n FROM t")).isEqualTo("1");
        }
    }
}

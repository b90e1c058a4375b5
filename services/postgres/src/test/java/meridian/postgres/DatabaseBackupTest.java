package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.backup.BackupComponent;
import meridian.base.Machine;
import meridian.component.Buckets;
import meridian.postgres.backup.Archive;
import meridian.postgres.catalog.Backup;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void a_trial_restore_finds_a_gap_in_the_archive_and_a_new_base_backup_closes_it() {
        try (Databases shop =
                new Databases(TestCluster.ofSize(1).with(new BackupComponent()), "restore-test-every: 3s")) {
            shop.commands.until("backup status", "Trial restores of database shop: the last that worked was at 2");
            String id = shop.health(0).database().id();
            Backup first = shop.catalog(0).backups(id).getLast();

            Archive.of(shop.cluster.node(0), id).orElseThrow().deleteAll("wal/");

            shop.commands.until("backup status", "shop: FAILING; the last that worked");
            assertThat(shop.commands.done("sql list")).contains("The last trial restore has failed");
            assertThat(shop.cluster.component(0, "postgres").status().toString())
                    .contains("backups fail");
            shop.commands.until("backup status", "shop: the last that worked");
            assertThat(shop.catalog(0).trialRestore(id).orElseThrow().backup()).isNotEqualTo(first.id());
        }
    }

    @Test
    void a_database_that_cannot_be_restored_does_not_block_the_buckets(@TempDir Path backups) throws IOException {
        ClusterBuilder node = TestCluster.ofSize(1).with(new BackupComponent());
        try (Databases shop = new Databases(
                node.settings("backup: {to: {url: '%s'}, every: 0s}".formatted(backups)), "user: postgres")) {
            shop.commands.done("backup now");
            shop.cluster.stop();
            Machine.disk().delete(shop.cluster.dataFolder(0));
            Path config = shop.cluster.configFile(0);
            Files.writeString(
                    config, Files.readString(config).replaceFirst("user: \"?postgres\"?", "binaries: [missing]"));
            shop.commands.done("backup restore " + backups + " --config " + config);

            shop.cluster.start();

            shop.commands.until("backup status", "Failed to restore database shop");
            shop.commands.until("files bucket list", Buckets.SYSTEM);
        }
    }
}

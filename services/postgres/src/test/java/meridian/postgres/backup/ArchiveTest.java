package meridian.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import meridian.component.BackupSource;
import meridian.files.FilesComponent;
import meridian.postgres.catalog.Backup;
import meridian.spaces.SpacesComponent;
import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The archive in the buckets of a real node, without PostgreSQL. */
@Tag("node")
@Tag("smoke")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchiveTest {
    private static final String FIRST = "0000000200000000000000FF";
    private static final String SECOND = "000000030000000100000000";
    private static final String THIRD = "000000030000000100000001";
    private static final Backup BACKUP = new Backup("b", 0, 0, FIRST, 1, 1);

    @AutoClose
    private final TestCluster cluster = TestCluster.start(1, new SpacesComponent(), new FilesComponent());

    private Archive archive(String database, String... segments) {
        Archive archive = Archive.of(cluster.node(0), database).orElseThrow();
        Stream.of(segments).forEach(segment -> archive.put(Archive.nameOf(segment), new byte[1]));
        return archive;
    }

    private static void export(Archive archive, String lsn) {
        archive.export(BACKUP, lsn, new MemoryBackup("database").begin("shop"));
    }

    @Test
    void an_export_needs_every_segment_up_to_its_end_from_any_timeline() {
        Archive archive = archive("gaps", FIRST, THIRD);
        archive.put(Archive.part(BACKUP.id(), 0), new byte[1]);
        assertThatThrownBy(() -> export(archive, "1/10000A0")).hasMessageContaining("has a gap");

        archive.put(Archive.nameOf(SECOND), new byte[1]);

        export(archive, "1/10000A0");
        assertThatThrownBy(() -> export(archive, "1/20000A0")).hasMessageContaining("has a gap");
    }

    /** A cluster whose machines were all reverted writes other WAL under the same names. */
    @Test
    void an_export_does_not_reuse_another_segment_of_the_same_name() {
        Archive archive = archive("reverted", FIRST);
        archive.put(Archive.part(BACKUP.id(), 0), new byte[1]);
        MemoryBackup backups = new MemoryBackup("database");
        archive.export(BACKUP, "0/FF0000A0", backups.begin("shop"));

        archive.put(Archive.nameOf(FIRST), new byte[] {7});
        BackupSource.Item second = backups.begin("shop");
        archive.export(BACKUP, "0/FF0000A0", second);
        second.finish("");

        assertThat(backups.records("shop")).contains(new byte[] {7});
    }

    @Test
    void an_export_fails_if_its_base_backup_has_expired() {
        assertThatThrownBy(() -> export(archive("expired", FIRST), "0/FF0000A0"))
                .hasMessageContaining("expired during the backup");
    }

    @Test
    void expiry_keeps_the_first_needed_segment_and_other_databases() {
        Archive archive = archive("shop", FIRST, SECOND, THIRD);
        Archive other = archive("shop-2", FIRST);

        archive.deleteBefore(Archive.WAL, SECOND);
        assertThat(archive.list(Archive.WAL)).containsExactly(SECOND, THIRD);

        archive.deleteAll("");
        assertThat(archive.list(Archive.WAL)).isEmpty();
        assertThat(other.list(Archive.WAL)).containsExactly(FIRST);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "119, 0", "120, 1", "1000000, 2"})
    void the_newest_backup_before_the_retention_period_never_expires(long now, int expired) {
        List<Backup> all = Stream.of(10, 20, 30)
                .map(finished -> new Backup("b" + finished, 0, finished, FIRST, 1, 1))
                .toList();

        assertThat(Backups.expired(all, 100, now)).isEqualTo(all.subList(0, expired));
    }
}

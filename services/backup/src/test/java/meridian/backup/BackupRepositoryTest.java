package meridian.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.backup.BackupRepository.Backup;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.s3.StorageLocation;
import meridian.spaces.SpaceBackup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupRepositoryTest {
    private final Disk disk = Machine.disk();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path home;

    private BackupRepository repository() {
        return new BackupRepository(
                new StorageLocation(home.resolve("safe").toString(), "", Optional.empty(), Optional.empty()).open(disk),
                disk);
    }

    private Backup add(int day, Consumer<Path> test) {
        disk.replace(Map.of(home.resolve("new/a"), new byte[3 << 20], home.resolve("new/b"), new byte[0]));
        return repository().add(Instant.EPOCH.plus(Duration.ofDays(day)), "n1", home.resolve("new"), test);
    }

    @Test
    void retention_keeps_the_newest_backups_and_foreign_files() {
        repository().storage().put("notes/a", new byte[1]);
        repository().storage().put("19700101T000000.000Z-n2/a", new byte[1]);
        List<Backup> created =
                Stream.of(1, 2, 3, 900, 901).map(day -> add(day, _ -> {})).toList();
        repository().prune(created.get(2), 2);

        assertThat(repository().all())
                .map(Backup::name)
                .isEqualTo(created.stream().skip(1).map(Backup::name).toList());
        assertThat(home.resolve("safe/notes/a")).exists();
    }

    @Test
    void a_backup_that_fails_its_test_leaves_nothing() {
        assertThatThrownBy(() -> add(1, file -> SpaceBackup.load(file, home.resolve("test"), disk)))
                .hasMessageContaining("unknown format");
        assertThat(repository().all()).isEmpty();
    }

    @Test
    void corruption_is_detected_and_names_stay_in_the_folder() {
        Backup backup = add(1, _ -> {});
        assertThat(repository().fetch(backup, home)).hasSize(2);

        disk.overwrite(home.resolve("safe/" + backup.name() + "/a"), 2 << 20, new byte[] {1});
        assertThatThrownBy(() -> repository().fetch(backup, home)).hasMessageContaining("a is damaged");
        for (String checksums : List.of("", ("0".repeat(64) + "  ../a\n").repeat(2))) {
            repository()
                    .storage()
                    .put(backup.name() + "/SHA256SUMS", Bytes.utf8(checksums).array());
            assertThatThrownBy(() -> repository().fetch(backup, home)).hasMessageContaining("does not list");
        }
    }

    @Test
    void a_destination_accepts_backups_of_only_one_cluster() {
        repository().claim(Bytes.utf8("old"));
        assertThatThrownBy(() -> repository().claim(Bytes.utf8("empty"))).hasMessageContaining("another cluster");
        repository().claim(Bytes.utf8("old"));
    }
}

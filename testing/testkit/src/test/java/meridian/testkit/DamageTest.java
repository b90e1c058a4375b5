package meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import meridian.base.Disk;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamageTest {
    private static final byte[] LOG = {1, 2, 3, 0, 0, 0, 0, 0};

    private final Disk disk = Machine.disk();

    @TempDir
    Path folder;

    @Test
    void each_damage_changes_written_data_and_no_preallocated_space() {
        Path file = folder.resolve("log");
        for (long seed = 0; seed < 5; seed++) {
            for (Damage damage : Damage.values()) {
                disk.replace(file, LOG);
                damage.apply(file, new SeededRandomness(seed));
                switch (damage) {
                    case FLIPPED_BIT ->
                        assertThat(disk.read(file)).isNotEqualTo(LOG).endsWith(0, 0, 0, 0, 0);
                    case FLIPPED_LAST_BIT -> assertThat(disk.read(file)[2]).isNotEqualTo(LOG[2]);
                    case TRUNCATED -> assertThat(disk.size(file)).isLessThan(3);
                    case DELETED -> assertThat(file).doesNotExist();
                }
            }
        }
    }

    @Test
    void a_file_without_written_data_is_no_target() {
        disk.replace(folder.resolve("a/log-1"), LOG);
        disk.replace(folder.resolve("a/log-2"), new byte[8]);
        disk.replace(folder.resolve("b/log-3"), LOG);

        assertThat(Damage.targets(folder, "a/log-.*")).containsExactly(folder.resolve("a/log-1"));
    }

    @Test
    void a_reverted_folder_has_only_its_older_files() {
        Path data = folder.resolve("data");
        disk.replace(data.resolve("log"), LOG);
        OlderCopy older = OlderCopy.take(data, folder.resolve("copy"));
        disk.replace(data.resolve("log"), new byte[] {9});
        disk.replace(data.resolve("newer"), LOG);

        older.revert();

        assertThat(disk.walk(data)).containsExactly(data.resolve("log"));
        assertThat(disk.read(data.resolve("log"))).isEqualTo(LOG);
    }
}

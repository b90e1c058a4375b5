package meridian.server.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class TemporaryFilesTest {
    private static final int MIB = 1 << 20;
    private static final List<Long> SELF = List.of(ProcessHandle.current().pid());

    @TempDir
    private Path folder;

    private long measure() throws IOException {
        return TemporaryFiles.measure(folder.toRealPath(), SELF, 10 * MIB);
    }

    @Test
    void a_deleted_file_counts_once_while_it_is_open() throws IOException {
        Path file = Files.write(folder.resolve("a"), new byte[MIB]);

        try (var _ = Files.newInputStream(file);
                var _ = Files.newInputStream(file)) {
            Files.delete(file);
            assertThat(measure()).isEqualTo(MIB);
        }
        assertThat(measure()).isZero();
    }

    @Test
    void links_are_not_followed() throws IOException {
        Files.createSymbolicLink(folder.resolve("link"), Path.of("/usr"));

        assertThat(measure()).isLessThan(MIB);
    }

    @Test
    void many_empty_files_exceed_the_limit() throws IOException {
        for (int i = 0; i < 700; i++) {
            Files.createFile(folder.resolve("file-" + i));
        }

        assertThat(measure()).isGreaterThan(10 * MIB);
    }

    @Test
    void folders_that_are_too_deep_to_measure_exceed_the_limit() throws IOException {
        Files.createDirectories(folder.resolve("a/".repeat(200)));

        assertThat(measure()).isGreaterThan(10 * MIB);
    }

    @Test
    void of_several_children_the_one_that_uses_most_is_at_fault() {
        SharedLimit limit = new SharedLimit("quota", 100);

        assertThat(limit.isExceededBy("large", 70)).isFalse();
        assertThat(limit.isExceededBy("small", 40)).isFalse();
        assertThat(limit.isExceededBy("large", 70)).isTrue();
        limit.remove("small");
        assertThat(limit.isExceededBy("large", 70)).isFalse();
    }
}

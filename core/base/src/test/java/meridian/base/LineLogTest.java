package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineLogTest {
    private static final LineLog.Bounds BOUNDS = new LineLog.Bounds(10, 2, 100);
    private static final long FAULT_SECONDS_MAX = 30;

    private final Disk disk = Machine.disk();
    private final BlockingQueue<RuntimeException> troubles = new LinkedBlockingQueue<>();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = folder.resolve("log");
    }

    @Test
    void a_full_file_is_rotated() {
        write("long enough");
        write("second");

        assertThat(text("log")).isEqualTo("second\n");
        assertThat(text("log.1")).isEqualTo("long enough\n");
    }

    @Test
    void nothing_is_lost_when_rotation_fails() throws InterruptedException {
        disk.replace(folder.resolve("log.1/in the way"), new byte[1]);
        disk.replace(folder.resolve("log.2/in the way"), new byte[1]);
        write("long enough");
        try (LineLog<String> log = open()) {
            log.write("second");
            assertThat(troubles.poll(FAULT_SECONDS_MAX, TimeUnit.SECONDS)).isNotNull();
            disk.delete(folder.resolve("log.1"));
            log.write("third");
        }

        assertThat(text("log.1")).isEqualTo("long enough\nsecond\n");
        assertThat(text("log")).isEqualTo("third\n");
    }

    @Test
    void a_torn_line_does_not_corrupt_the_next() {
        disk.replace(file, "tor".getBytes(StandardCharsets.UTF_8));

        write("next");

        assertThat(text("log")).isEqualTo("tor\nnext\n");
    }

    private void write(String line) {
        try (LineLog<String> log = open()) {
            log.write(line);
        }
    }

    private LineLog<String> open() {
        return LineLog.open(file, BOUNDS, disk, new Plain(), troubles::add);
    }

    private String text(String name) {
        return new String(disk.read(folder.resolve(name)), StandardCharsets.UTF_8);
    }

    private static final class Plain implements LineLog.Format<String> {
        @Override
        public void append(StringBuilder lines, String entry) {
            lines.append(entry).append('\n');
        }

        @Override
        public void appendLost(StringBuilder lines, long missing) {
            lines.append(missing).append(" lost\n");
        }
    }
}

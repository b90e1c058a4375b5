package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRetentionTest {
    @TempDir
    Path folder;

    private LogRetention withSegmentsOf(int bytes) throws IOException {
        Path segments = Files.createDirectory(folder.resolve("current"));
        for (String name : List.of("log_0-9", "log_10-19", "log_20-29", "log_inprogress_30")) {
            Files.write(segments.resolve(name), new byte[bytes]);
        }
        return new LogRetention(Machine.disk(), folder);
    }

    @Test
    void large_segments_expire_one_period_after_they_became_durable() throws IOException {
        LogRetention retention = withSegmentsOf(9 << 20);

        assertThat(Stream.of(12, 35, 35).map(retention::expired)).containsExactly(-1L, 12L, 19L);
    }

    @Test
    void small_segments_stay() throws IOException {
        LogRetention retention = withSegmentsOf(1 << 10);

        assertThat(Stream.of(35, 35).map(retention::expired)).containsOnly(-1L);
    }
}

package meridian.files.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubPositionTest {
    @Test
    void it_survives_a_restart(@TempDir Path folder) {
        Path file = folder.resolve("files/scrubbed");
        assertThat(new ScrubPosition(Machine.disk(), file).get()).isEmpty();

        new ScrubPosition(Machine.disk(), file).set(4711);

        assertThat(new ScrubPosition(Machine.disk(), file).get()).contains(4711L);
    }
}

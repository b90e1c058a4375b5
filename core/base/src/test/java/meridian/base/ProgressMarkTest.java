package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgressMarkTest {
    private final Disk disk = Machine.disk();

    @Test
    void a_damaged_mark_claims_nothing(@TempDir Path folder) {
        Path file = folder.resolve("mark");
        ProgressMark mark = new ProgressMark(disk, file);
        mark.advance(1, 2);
        mark.advance(3, 4);
        assertThat(mark.read()).contains(new ProgressMark.Progress(3, 4));

        byte[] whole = disk.read(file);
        for (int i = 0; i < whole.length; i++) {
            disk.overwrite(file, i, new byte[] {(byte) (whole[i] ^ 1)});
            assertThat(mark.read()).as("with byte %d changed", i).isEmpty();
            disk.overwrite(file, 0, whole);
        }
        disk.replace(file, Arrays.copyOf(whole, whole.length - 1));
        assertThat(mark.read()).isEmpty();
    }
}

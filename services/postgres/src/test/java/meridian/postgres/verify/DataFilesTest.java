package meridian.postgres.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.base.Disk;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFilesTest {
    @Test
    void the_part_by_which_a_file_has_grown_is_read_however_little_time_there_is(@TempDir Path directory) {
        DataFiles files = new DataFiles(directory, Machine.disk());
        Machine.disk().replace(directory.resolve("base/5/16384"), new byte[2 * Page.BYTES]);
        Map<String, Long> before = files.sizes();
        Machine.disk().replace(directory.resolve("base/5/16384"), new byte[300 * Page.BYTES]);
        Machine.disk().replace(directory.resolve("base/5/16385"), new byte[Page.BYTES]);

        assertThat(files.scanGrowth(before).zero())
                .containsExactlyInAnyOrder(
                        new DataFiles.Pages("base/5/16384", 2, 298), new DataFiles.Pages("base/5/16385", 0, 1));
    }

    @Test
    void a_page_that_the_disk_cannot_read_is_damaged(@TempDir Path directory) {
        Disk real = Machine.disk();
        real.replace(directory.resolve("base/5/16384"), new byte[Page.BYTES]);
        Disk badSector = (Disk) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Disk.class}, (_, method, arguments) -> {
                    if (method.getName().equals("read")) {
                        throw new UncheckedIOException(new IOException("Input/output error"));
                    }
                    return method.invoke(real, arguments);
                });
        DataFiles files = new DataFiles(directory, badSector);

        List<DataFiles.Pages> invalid = files.scan(_ -> true).invalid();

        assertThat(invalid).map(DataFiles.Pages::file).containsExactly("base/5/16384");
        assertThat(files.isInvalid(invalid.getFirst())).isTrue();
        assertThat(new DataFiles(directory, real).scan(_ -> true).invalid()).isEmpty();
    }
}

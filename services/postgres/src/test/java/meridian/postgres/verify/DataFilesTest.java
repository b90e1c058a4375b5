package meridian.postgres.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataFilesTest {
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

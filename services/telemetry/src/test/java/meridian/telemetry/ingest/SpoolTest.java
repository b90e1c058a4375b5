package meridian.telemetry.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Machine;
import meridian.telemetry.api.Payload;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpoolTest {
    private final Disk disk = Machine.disk();
    private final Path folder;

    SpoolTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Spool open(String stream, String... bodies) {
        Spool spool =
                new Spool(disk, Encryption.with(new byte[Encryption.KEY_BYTES], Machine.randomness()), folder, stream);
        Stream.of(bodies)
                .forEach(body -> spool.append(new Payload(Payload.Signal.LOGS, true, false, 1, Bytes.utf8(body))));
        return spool;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 53})
    void a_restart_keeps_all_before_an_incomplete_record(int missingBytes) {
        open("a", "first", "second", "third").close();
        Path file = disk.list(folder).getFirst();
        disk.truncate(file, disk.size(file) - missingBytes);
        List<String> read = new ArrayList<>();

        try (Spool spool = open("b", "fourth")) {
            for (var segment = spool.oldest(true); segment.isPresent(); segment = spool.oldest(true)) {
                spool.read(segment.get())
                        .forEach(payload -> read.add(payload.body().toUtf8()));
                spool.delete(segment.get());
            }
            assertThat(spool.bytes()).isZero();
        }
        assertThat(read).containsExactly("first", "second", "fourth");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void its_files_are_encrypted() {
        open("a", "marker").close();

        assertThat(Bytes.wrap(disk.read(disk.list(folder).getFirst())).toUtf8()).doesNotContain("marker");
    }
}

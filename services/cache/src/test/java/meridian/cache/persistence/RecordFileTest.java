package meridian.cache.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Encryption;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import org.junit.jupiter.api.Test;

class RecordFileTest {
    private final SeededRandomness random = new SeededRandomness(1);
    private final SimulatedDisk disk = new SimulatedDisk(random);
    private final RecordFile file = new RecordFile(disk, Encryption.with(new byte[32], random), Path.of("/cache/file"));

    private static List<String> read(RecordFile.Reader reader) {
        return Stream.generate(reader::next)
                .takeWhile(Optional::isPresent)
                .map(record -> Bytes.wrap(record.orElseThrow()).toUtf8())
                .toList();
    }

    private void writeSyncedAndUnsynced() {
        try (RecordFile.Writer out = file.create(random)) {
            out.write(Bytes.utf8("synced").array());
            out.sync();
            out.write(Bytes.utf8("unsynced").array());
        }
    }

    @Test
    void a_torn_tail_is_cut_off() {
        for (int missing = 1; missing <= 56; missing++) {
            writeSyncedAndUnsynced();
            disk.truncate(file.path(), disk.size(file.path()) - missing);

            RecordFile.Reader reader = file.open();
            assertThat(read(reader)).containsExactly("synced");
            try (RecordFile.Writer out = reader.append()) {
                out.write(Bytes.utf8("next").array());
            }

            assertThat(read(file.open())).containsExactly("synced", "next");
        }
    }

    @Test
    void a_flipped_bit_in_the_last_synced_record_is_not_taken_for_a_torn_tail() {
        for (int offset = 16; offset < 16 + 8 + "synced".length() + Encryption.OVERHEAD; offset++) {
            writeSyncedAndUnsynced();
            disk.overwrite(file.path(), offset, new byte[] {(byte) (disk.read(file.path())[offset] ^ 64)});

            assertThatThrownBy(() -> read(file.open())).hasMessageContaining("checksum at offset 16");
        }
    }

    @Test
    void entries_beyond_the_memory_are_sorted_in_temporary_files() {
        List<Entry> entries = IntStream.range(1000, 2000)
                .mapToObj(i -> new Entry(i / 500, Bytes.utf8("k" + i), i, Bytes.utf8("v")))
                .toList();
        List<Entry> sorted = new ArrayList<>();
        try (EntrySorter sorter = new EntrySorter(file, random, _ -> true, 10_000)) {
            IntStream.range(0, 1000).forEach(i -> sorter.add(entries.get(i * 37 % 1000)));
            assertThat(disk.list(file.folder())).hasSizeGreaterThan(5);
            sorter.drainTo(sorted::add);
        }

        assertThat(sorted).isEqualTo(entries);
        assertThat(disk.list(file.folder())).isEmpty();
    }
}

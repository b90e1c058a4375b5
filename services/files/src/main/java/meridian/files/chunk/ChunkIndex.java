package meridian.files.chunk;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.store.rocks.DamagedData;
import meridian.store.rocks.LocalTable;
import meridian.store.rocks.StorageConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Index of this node's chunk locations. If lost or corrupt, it is rebuilt from the volumes. */
final class ChunkIndex implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkIndex.class);
    private static final StorageConfig MEMORY = new StorageConfig(8 << 20, 8 << 20, 1 << 20, 2);
    private static final Bytes COMPLETE = Bytes.wrap(new byte[1]);
    private static final int PAGE = 1000;

    private final LocalTable table;

    /** @param offset of its record */
    record Location(long volume, long offset, Bytes head) {
        static Location of(long volume, long offset, byte[] record) {
            return new Location(volume, offset, Bytes.wrap(Arrays.copyOf(record, ChunkRecord.HEAD_BYTES)));
        }

        static Location read(ByteReader in) {
            return new Location(in.varint(), in.varint(), in.bytes());
        }

        ChunkId id() {
            return ChunkRecord.id(head.array());
        }

        int length() {
            return ChunkRecord.length(head.array());
        }
    }

    /** @param volumes the contents of each volume, oldest first */
    ChunkIndex(Path folder, Disk disk, Stream<List<Location>> volumes) {
        table = open(folder, disk);
        if (table.get(COMPLETE).isEmpty()) {
            volumes.forEach(this::add);
            table.write(List.of(), Map.of(COMPLETE, COMPLETE));
        }
    }

    private static LocalTable open(Path folder, Disk disk) {
        try {
            return new LocalTable(folder, MEMORY, disk);
        } catch (DamagedData e) {
            if (disk.exists(folder)) {
                LOG.warn("Rebuilding the chunk index: {}", e.getMessage());
            }
            LocalTable.create(folder, MEMORY, disk);
            return new LocalTable(folder, MEMORY, disk);
        }
    }

    /**
     * Never reuses a number that rows may still refer to, even if its file is lost. The last number is the value of the
     * "complete" row.
     */
    long nextVolume(long highestFile) {
        long next = Math.max(highestFile, table.get(COMPLETE).orElseThrow().varint()) + 1;
        table.write(
                List.of(),
                Map.of(COMPLETE, new ByteWriter(Long.BYTES).varint(next).toBytes()));
        return next;
    }

    Optional<Location> find(ChunkId id) {
        return table.get(id.key()).map(Location::read);
    }

    void add(List<Location> locations) {
        Map<Bytes, Bytes> rows = new HashMap<>();
        locations.forEach(each -> rows.put(
                each.id().key(),
                new ByteWriter(1 << 7)
                        .varint(each.volume)
                        .varint(each.offset)
                        .bytes(each.head)
                        .toBytes()));
        table.write(List.of(), rows);
    }

    void remove(List<ChunkId> ids) {
        table.write(List.of(), ids.stream().collect(Collectors.toMap(ChunkId::key, _ -> Bytes.EMPTY)));
    }

    /** Pages are read lazily. */
    Stream<List<Location>> pages() {
        return Stream.iterate(
                after(COMPLETE),
                page -> !page.isEmpty(),
                page -> after(page.getLast().id().key()));
    }

    private List<Location> after(Bytes key) {
        List<Location> page = new ArrayList<>();
        table.scan(KeyRange.from(key.successor()), PAGE, (_, in) -> page.add(Location.read(in)));
        return page;
    }

    @Override
    public void close() {
        try (table) {
            table.seal();
        }
    }
}

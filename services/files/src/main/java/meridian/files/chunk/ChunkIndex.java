package meridian.files.chunk;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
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

/**
 * This node's chunks by id and by volume, and the blobs that maintenance has to look at. If it is lost or corrupt, it is rebuilt from the
 * volumes.
 */
public final class ChunkIndex implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkIndex.class);
    private static final StorageConfig MEMORY = new StorageConfig(8 << 20, 8 << 20, 1 << 20, 2);
    private static final int PAGE = 1000;

    // Each table has its own first byte.
    private static final int CHUNKS = 'c';
    private static final int GARBAGE = 'g';
    private static final int POSITIONS = 'p';
    private static final int UNCHECKED = 'u';
    private static final int VOLUMES = 'v';
    private static final Bytes SURVEYED = Bytes.utf8("s");
    private static final Bytes DRAINS = Bytes.utf8("d");
    private static final Bytes ERASED = Bytes.utf8("e");

    private final LocalTable table;
    private final Map<Long, Long> liveBytes = new HashMap<>();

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

        private Bytes position() {
            return key(POSITIONS).u64(volume).u64(offset).toBytes();
        }
    }

    ChunkIndex(Path folder, Disk disk) {
        table = open(folder, disk);
        table.scan(below(key(VOLUMES)), Integer.MAX_VALUE, (_, in) -> liveBytes.put(in.varint(), in.varint()));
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

    private static ByteWriter key(int table) {
        return new ByteWriter(1 << 6).u8(table);
    }

    /** The key begins with the random half of the id, so that equal ranges hold about equally many bodies. */
    private static ByteWriter key(Uid body) {
        return key(CHUNKS).u64(body.low());
    }

    private static Bytes key(ChunkId id) {
        return key(id.blob().body()).raw(id.key().array()).toBytes();
    }

    private static KeyRange below(ByteWriter prefix) {
        return KeyRange.prefix(prefix.toBytes());
    }

    Optional<Location> find(ChunkId id) {
        return table.get(key(id)).map(Location::read);
    }

    /** Returns the size of the indexed records of each known volume. */
    synchronized Map<Long, Long> liveBytes() {
        return new TreeMap<>(liveBytes);
    }

    /** The blob of a new chunk is unchecked, since its upload may never be committed. */
    synchronized void add(long volume, List<Location> locations) {
        Map<Bytes, Bytes> rows = new HashMap<>();
        Map<Long, Long> growth = new HashMap<>(Map.of(volume, 0L));
        for (Location each : locations.reversed()) {
            ChunkId id = each.id();
            if (!rows.containsKey(key(id))) {
                find(id).ifPresentOrElse(old -> remove(old, rows, growth), () -> list(key(UNCHECKED), id.blob(), rows));
                Bytes value = new ByteWriter(1 << 7)
                        .varint(volume)
                        .varint(each.offset)
                        .bytes(each.head)
                        .toBytes();
                rows.put(key(id), value);
                rows.put(each.position(), value);
                growth.merge(volume, (long) ChunkRecord.HEAD_BYTES + each.length(), Long::sum);
            }
        }
        write(rows, growth);
    }

    synchronized void remove(List<ChunkId> ids) {
        Map<Bytes, Bytes> rows = new HashMap<>();
        Map<Long, Long> growth = new HashMap<>();
        ids.stream().distinct().forEach(id -> find(id).ifPresent(old -> remove(old, rows, growth)));
        write(rows, growth);
    }

    private static void remove(Location old, Map<Bytes, Bytes> rows, Map<Long, Long> growth) {
        rows.put(key(old.id()), Bytes.EMPTY);
        rows.put(old.position(), Bytes.EMPTY);
        growth.merge(old.volume, (long) -ChunkRecord.HEAD_BYTES - old.length(), Long::sum);
    }

    private void write(Map<Bytes, Bytes> rows, Map<Long, Long> growth) {
        growth.replaceAll((volume, more) -> liveBytes.getOrDefault(volume, 0L) + more);
        growth.forEach((volume, live) -> rows.put(
                key(VOLUMES).u64(volume).toBytes(),
                new ByteWriter(1 << 4).varint(volume).varint(live).toBytes()));
        write(rows);
        liveBytes.putAll(growth);
    }

    private void write(Map<Bytes, Bytes> rows) {
        if (!rows.isEmpty()) {
            table.write(List.of(), rows);
        }
    }

    synchronized void removeVolume(long volume) {
        write(Map.of(key(VOLUMES).u64(volume).toBytes(), Bytes.EMPTY));
        liveBytes.remove(volume);
    }

    Stream<Location> inVolume(long volume) {
        return locations(below(key(POSITIONS).u64(volume)));
    }

    /** @param blob may stand for all blobs of its body */
    public Stream<ChunkId> chunks(BlobId blob) {
        ByteWriter prefix = key(blob.body());
        return locations(below(blob.isAll() ? blob.body().write(prefix) : blob.write(prefix)))
                .map(Location::id);
    }

    /** Returns the chunks between two unsigned positions in the index, both inclusive. */
    public Stream<ChunkId> chunks(long first, long last) {
        return locations(new KeyRange(
                        key(CHUNKS).u64(first).toBytes(),
                        below(key(CHUNKS).u64(last)).end()))
                .map(Location::id);
    }

    private Stream<Location> locations(KeyRange range) {
        return pages(range, Location::read).flatMap(page -> page.values().stream());
    }

    private static void list(ByteWriter prefix, BlobId blob, Map<Bytes, Bytes> rows) {
        rows.put(
                blob.write(prefix).toBytes(), blob.write(new ByteWriter(1 << 6)).toBytes());
    }

    /** Queues blobs durably for a comparison with their rows. */
    public void markUnchecked(Stream<BlobId> blobs) {
        blobs.gather(Gatherers.windowFixed(PAGE)).forEach(page -> {
            Map<Bytes, Bytes> rows = new HashMap<>();
            page.forEach(blob -> list(key(UNCHECKED), blob, rows));
            write(rows);
        });
    }

    public Stream<List<BlobId>> unchecked() {
        return pages(below(key(UNCHECKED)), BlobId::read).map(page -> List.copyOf(page.values()));
    }

    /** @param garbage blobs that no row assigns to this node */
    public void markChecked(List<BlobId> complete, List<BlobId> garbage, long nowMillis) {
        Map<Bytes, Bytes> rows = new HashMap<>();
        Stream.concat(complete.stream(), garbage.stream())
                .forEach(blob -> rows.put(blob.write(key(UNCHECKED)).toBytes(), Bytes.EMPTY));
        garbage.forEach(blob -> list(key(GARBAGE).u64(nowMillis), blob, rows));
        write(rows);
    }

    /** Passes on the blobs that were found to be garbage up to this time, and removes them from that list. */
    public void drainGarbage(long untilMillis, Consumer<List<BlobId>> consumer) {
        pages(
                        new KeyRange(
                                key(GARBAGE).toBytes(),
                                key(GARBAGE).u64(Math.max(0, untilMillis + 1)).toBytes()),
                        BlobId::read)
                .forEach(page -> {
                    consumer.accept(page.values().stream().distinct().toList());
                    write(page.keySet().stream().collect(Collectors.toMap(key -> key, _ -> Bytes.EMPTY)));
                });
    }

    /** Returns the members for which this node last read all part rows. It is empty in a new index. */
    public String surveyed() {
        return table.get(SURVEYED).map(in -> in.text()).orElse("");
    }

    public void setSurveyed(String members) {
        write(Map.of(SURVEYED, new ByteWriter(1 << 7).text(members).toBytes()));
    }

    /** Returns how often this index has taken entries from the node's queue. */
    public long drains() {
        return table.get(DRAINS).map(in -> in.u64()).orElse(0L);
    }

    public void setDrains(long drains) {
        write(Map.of(DRAINS, new ByteWriter(Long.BYTES).u64(drains).toBytes()));
    }

    /** Returns the time of the last change of a residency after which this node has erased what it may not store. */
    public long erasedMillis() {
        return table.get(ERASED).map(in -> in.u64()).orElse(0L);
    }

    public void setErasedMillis(long millis) {
        write(Map.of(ERASED, new ByteWriter(Long.BYTES).u64(millis).toBytes()));
    }

    /** Pages are read lazily. */
    private <T> Stream<NavigableMap<Bytes, T>> pages(KeyRange range, Function<ByteReader, T> read) {
        return Stream.iterate(
                page(range, read),
                page -> !page.isEmpty(),
                page -> page.size() < PAGE
                        ? new TreeMap<>()
                        : page(new KeyRange(page.lastKey().successor(), range.end()), read));
    }

    private <T> NavigableMap<Bytes, T> page(KeyRange range, Function<ByteReader, T> read) {
        if (Thread.currentThread().isInterrupted()) {
            throw Volumes.failure("the node is stopping");
        }
        NavigableMap<Bytes, T> page = new TreeMap<>();
        table.scan(range, PAGE, (key, in) -> page.put(key, read.apply(in)));
        return page;
    }

    @Override
    public void close() {
        try (table) {
            table.seal();
        }
    }
}

package meridian.files.chunk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.DiskReserve;
import meridian.base.SerialTask;
import meridian.files.chunk.ChunkIndex.Location;
import meridian.server.Tasks;
import meridian.server.Watchdog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Append-only chunk files of this node. A volume is written by one process and never after a failure, so no tail has to
 * be truncated. An error here fails the call, never the node.
 */
public final class Volumes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Volumes.class);
    private static final String SUFFIX = ".volume";
    private static final long VOLUME_BYTES = 256L << 20;
    private static final int QUEUED_BYTES_MAX = 64 << 20;
    private static final int DAMAGED_MAX = 100_000;
    private static final int READERS = 4;

    /** How long deleted data stays in a mostly live volume. */
    private static final Duration DEAD_MAX = Duration.ofDays(7);

    private final Path folder;
    private final Disk disk;
    private final DiskReserve reserve;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(Tasks.threads("files-write"));
    private final ExecutorService readers = Executors.newFixedThreadPool(READERS, Tasks.threads("files-read-"));
    private final SerialTask commits = SerialTask.of(this::commit, writer);
    private final BlockingQueue<Append> queue = new LinkedBlockingQueue<>();
    private final Semaphore capacity = new Semaphore(QUEUED_BYTES_MAX);
    private final Set<ChunkId> damaged = ConcurrentHashMap.newKeySet();
    private @Nullable ChunkIndex index;

    // Used only by the writer thread.
    private Disk.@Nullable Appender open;
    private long volume;
    private long offset;

    private record Append(Bytes record, CompletableFuture<Boolean> synced) {}

    public Volumes(Path folder, Disk disk, DiskReserve reserve) {
        this.folder = folder;
        this.disk = disk;
        this.reserve = reserve;
    }

    public void watch(Watchdog watchdog) {
        watchdog.watch("files", "files-write", writer);
        watchdog.watch("files", "files-read", readers);
    }

    private synchronized ChunkIndex index() {
        if (index == null) {
            disk.createPrivateFolder(folder);
            index = new ChunkIndex(
                    folder.resolve("index"), disk, numbers().stream().map(this::records));
        }
        return index;
    }

    private Path file(long number) {
        return folder.resolve(number + SUFFIX);
    }

    private List<Long> numbers() {
        return disk.list(folder).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches("\\d{1,18}\\" + SUFFIX))
                .map(name -> Long.parseLong(name.replace(SUFFIX, "")))
                .sorted()
                .toList();
    }

    private List<Location> records(long number) {
        List<Location> found = new ArrayList<>();
        long size = disk.size(file(number));
        for (long at = 0; at < size; ) {
            byte[] head = disk.read(file(number), at, ChunkRecord.HEAD_BYTES);
            if (ChunkRecord.isHead(head) && at + head.length + ChunkRecord.length(head) <= size) {
                found.add(Location.of(number, at, head));
                at += head.length + ChunkRecord.length(head);
            } else {
                at += 1 + ChunkRecord.nextHead(disk.read(file(number), at + 1, ChunkId.CHUNK_BYTES));
            }
        }
        return found;
    }

    /** Completes after the fsync, which all waiting appends share. */
    CompletableFuture<Boolean> append(byte[] record) {
        if (!ChunkRecord.isHead(record) || !ChunkRecord.matches(record, 0, record, ChunkRecord.HEAD_BYTES)) {
            return CompletableFuture.failedFuture(failure("a chunk was corrupted in transit"));
        }
        if (!capacity.tryAcquire(record.length)) {
            return CompletableFuture.failedFuture(failure("the disk does not keep up"));
        }
        Append append = new Append(Bytes.wrap(record), new CompletableFuture<>());
        queue.add(append);
        commits.signal();
        return append.synced;
    }

    private void commit() {
        List<Append> batch = new ArrayList<>();
        if (queue.drainTo(batch) == 0) {
            return;
        }
        try {
            write(batch.stream().map(each -> each.record.array()).toList(), reserve);
            batch.forEach(each -> each.synced.complete(true));
        } catch (RuntimeException e) {
            batch.forEach(each -> each.synced.completeExceptionally(e));
        } finally {
            batch.forEach(each -> capacity.release(each.record.length()));
        }
    }

    /** @param kept the space that must stay free */
    private void write(List<byte[]> records, DiskReserve kept) {
        ChunkIndex known = index();
        if (kept.available() < records.stream().mapToLong(each -> each.length).sum()) {
            throw failure("the disk is full, except for node.disk-reserve");
        }
        List<Location> locations = new ArrayList<>();
        try {
            Disk.Appender file = open == null || offset >= VOLUME_BYTES ? begin() : open;
            for (byte[] record : records) {
                file.write(record);
                locations.add(Location.of(volume, offset, record));
                offset += record.length;
            }
            file.force();
        } catch (UncheckedIOException e) {
            // A second fsync could succeed without having written anything.
            seal();
            throw e;
        }
        known.add(locations);
        locations.forEach(each -> damaged.remove(each.id()));
    }

    private Disk.Appender begin() {
        seal();
        volume = index().nextVolume(numbers().stream().reduce(volume, Math::max));
        offset = 0;
        Disk.Appender file = disk.create(file(volume));
        open = file;
        disk.forceFolder(folder);
        return file;
    }

    private void seal() {
        try (Disk.Appender _ = open) {
            open = null;
        }
    }

    /** Returns only data that matches its checksums. */
    CompletableFuture<byte[]> read(ChunkId id, int from, int to) {
        // Compaction may move the chunk between the index lookup and the read.
        return Tasks.supply(
                () -> index().find(id)
                        .flatMap(at -> read(at, from, to))
                        .or(() -> index().find(id).flatMap(at -> readOrReport(at, from, to)))
                        .orElseThrow(() -> failure("this node has no intact replica")),
                readers);
    }

    private Optional<byte[]> readOrReport(Location at, int from, int to) {
        Optional<byte[]> bytes = read(at, from, to);
        if (bytes.isEmpty() && damaged.size() < DAMAGED_MAX && damaged.add(at.id())) {
            LOG.warn("{} is damaged at {}; repair gets the chunk from another node", file(at.volume()), at.offset());
        }
        return bytes;
    }

    private Optional<byte[]> read(Location at, int from, int to) {
        int block = from / ChunkRecord.BLOCK_BYTES;
        int start = block * ChunkRecord.BLOCK_BYTES;
        int end = Math.min(at.length(), Math.ceilDiv(to, ChunkRecord.BLOCK_BYTES) * ChunkRecord.BLOCK_BYTES);
        try {
            return Optional.of(disk.read(file(at.volume()), at.offset() + ChunkRecord.HEAD_BYTES + start, end - start))
                    .filter(bytes -> to <= end
                            && bytes.length == end - start
                            && ChunkRecord.matches(at.head().array(), block, bytes, 0))
                    .map(bytes ->
                            to - from == bytes.length ? bytes : Arrays.copyOfRange(bytes, from - start, to - start));
        } catch (UncheckedIOException _) {
            return Optional.empty();
        }
    }

    static UncheckedIOException failure(String reason) {
        return new UncheckedIOException(reason, new IOException(reason));
    }

    // The methods below are for the maintenance thread only.

    public boolean has(ChunkId id) {
        return !damaged.contains(id)
                && index().find(id).filter(at -> disk.exists(file(at.volume()))).isPresent();
    }

    public int damaged() {
        return damaged.size();
    }

    /** A corrupt chunk is kept until an intact replica replaces it: its other blocks may be the last ones. */
    public void scrub(ChunkId id) {
        index().find(id).ifPresent(at -> readOrReport(at, 0, at.length()));
    }

    public Stream<List<ChunkId>> pages() {
        return index().pages().map(page -> page.stream().map(Location::id).toList());
    }

    public void forget(List<ChunkId> ids) {
        if (!ids.isEmpty()) {
            index().remove(ids);
            ids.forEach(damaged::remove);
        }
    }

    /** Moves live chunks out of half-dead volumes, and deletes those. Returns the live bytes. */
    public long compact(Instant now) {
        Map<Long, Disk.Found> sparse = new TreeMap<>();
        onWriter(() ->
                numbers().forEach(number -> disk.find(file(number)).ifPresent(found -> sparse.put(number, found))));
        Map<Long, Long> live = liveBytes();
        sparse.entrySet()
                .removeIf(each -> live.getOrDefault(each.getKey(), -1L)
                                * (each.getValue().modified().plus(DEAD_MAX).isBefore(now) ? 1 : 2)
                        >= each.getValue().size());
        if (!sparse.isEmpty()) {
            // Sealed volumes get no more appends, so the index lists all their contents.
            onWriter(this::seal);
            deleteEmpty(sparse.keySet());
            index().pages()
                    .flatMap(List::stream)
                    .filter(at -> sparse.containsKey(at.volume()))
                    .gather(Gatherers.windowFixed(16))
                    .forEach(this::move);
            deleteEmpty(sparse.keySet());
        }
        return live.values().stream().mapToLong(Long::longValue).sum();
    }

    private Map<Long, Long> liveBytes() {
        return index().pages()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(
                        Location::volume, Collectors.summingLong(at -> ChunkRecord.HEAD_BYTES + at.length())));
    }

    private void deleteEmpty(Set<Long> sealed) {
        Map<Long, Long> live = liveBytes();
        sealed.stream().filter(number -> !live.containsKey(number)).forEach(number -> disk.delete(file(number)));
    }

    private void move(List<Location> some) {
        if (Thread.currentThread().isInterrupted()) {
            throw failure("the node is stopping");
        }
        List<byte[]> records = some.stream()
                .flatMap(at -> readOrReport(at, 0, at.length()).map(bytes -> ChunkRecord.of(at.id(), bytes)).stream())
                .toList();
        onWriter(() -> write(records, reserve.half()));
    }

    private void onWriter(Runnable task) {
        Tasks.run(task, writer).join();
    }

    @Override
    public void close() {
        readers.close();
        writer.close();
        try (ChunkIndex _ = index) {
            seal();
        } catch (UncheckedIOException e) {
            LOG.warn("Failed to close the volumes cleanly: {}", e.getMessage());
        }
    }
}

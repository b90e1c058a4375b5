package meridian.files.chunk;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.SerialTask;
import meridian.files.chunk.ChunkIndex.Location;
import meridian.server.Tasks;
import meridian.server.Watchdog;
import meridian.server.streaming.Buffers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Append-only chunk files of this node. A volume is written by one process and never after a failure, so no tail has to
 * be truncated. An error here fails the call, never the node.
 */
public final class Volumes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Volumes.class);
    private static final int CHUNKS_PER_MOVE = 32;
    private static final int CHUNKS_PER_REMOVAL = 1000;
    private static final long VOLUME_BYTES = 256L << 20;
    private static final int QUEUED_BYTES_MAX = 64 << 20;
    private static final int DAMAGED_MAX = 100_000;
    private static final int READERS = 4;

    /** How long deleted data stays in a mostly live volume. */
    private static final Duration DEAD_MAX = Duration.ofDays(7);

    private final VolumeFolders folders;
    private final Disk disk;
    private final LongSupplier unixMillis;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(Tasks.threads("files-write"));
    private final ExecutorService readers = Executors.newFixedThreadPool(READERS, Tasks.threads("files-read-"));
    private final SerialTask commits = SerialTask.of(this::commit, writer);
    private final BlockingQueue<Append> queue = new LinkedBlockingQueue<>();
    private final Semaphore capacity = new Semaphore(QUEUED_BYTES_MAX);
    private final Set<ChunkId> damaged = ConcurrentHashMap.newKeySet();
    private final Set<Long> lost = new HashSet<>();
    private final AtomicLong faults = new AtomicLong();
    private @Nullable ChunkIndex index;

    // Used only by the writer thread.
    private Disk.@Nullable Appender open;
    private long volume;
    private long offset;

    private record Append(Bytes record, CompletableFuture<Boolean> synced) {}

    public Volumes(VolumeFolders folders, Disk disk, LongSupplier unixMillis) {
        this.folders = folders;
        this.disk = disk;
        this.unixMillis = unixMillis;
    }

    public void watch(Watchdog watchdog) {
        watchdog.watch("files", "files-write", writer);
        watchdog.watch("files", "files-read", readers);
    }

    public synchronized ChunkIndex index() {
        if (index == null) {
            disk.createPrivateFolder(folders.first());
            ChunkIndex opened = new ChunkIndex(folders.first().resolve("index"), disk);
            index = opened;
            discover(opened);
        }
        return index;
    }

    /** Indexes the volumes that the index does not know, because it is new or their folder was absent. */
    private void discover(ChunkIndex into) {
        Set<Long> known = into.liveBytes().keySet();
        for (long number : folders.probe()) {
            try {
                if (!known.contains(number)) {
                    into.add(number, records(number));
                }
            } catch (UncheckedIOException e) {
                fail(number, e);
            }
        }
    }

    private void fail(long number, UncheckedIOException error) {
        folders.fail(folders.folder(number), error);
        faults.incrementAndGet();
    }

    private Path file(long number) {
        return folders.file(number);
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
        if (!ChunkRecord.isHead(record)
                || !ChunkRecord.matches(record, 0, ByteBuffer.wrap(record).position(ChunkRecord.HEAD_BYTES))) {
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
            write(batch.stream().map(each -> each.record.array()).toList(), false);
            batch.forEach(each -> each.synced.complete(true));
        } catch (RuntimeException e) {
            batch.forEach(each -> each.synced.completeExceptionally(e));
        } finally {
            batch.forEach(each -> capacity.release(each.record.length()));
        }
    }

    /** Writes to the open volume, or else to a new one in the first folder that works. */
    private void write(List<byte[]> records, boolean compacting) {
        ChunkIndex known = index();
        long bytes = records.stream().mapToLong(each -> each.length).sum();
        if (offset >= VOLUME_BYTES
                || !folders.isUsable(volume)
                || folders.available(folders.folder(volume), compacting) < bytes) {
            seal();
        }
        if (open != null && tryWrite(records)) {
            return;
        }
        for (Path folder : folders.withRoom(bytes, compacting)) {
            // The time keeps a new index from reusing the number of a volume whose folder is absent.
            volume =
                    known.liveBytes().keySet().stream().reduce(Math.max(volume, unixMillis.getAsLong()), Math::max) + 1;
            offset = 0;
            folders.assign(volume, folder);
            if (tryWrite(records)) {
                return;
            }
        }
        throw failure(
                folders.failures().isEmpty()
                        ? "the disk is full, except for node.disk-reserve"
                        : "no folder can be written: " + folders.failures());
    }

    private boolean tryWrite(List<byte[]> records) {
        List<Location> locations = new ArrayList<>();
        try {
            Disk.Appender file = open == null ? begin() : open;
            for (byte[] record : records) {
                file.write(record);
                locations.add(Location.of(volume, offset, record));
                offset += record.length;
            }
            file.force();
        } catch (UncheckedIOException e) {
            // A second fsync could succeed without having written anything.
            fail(volume, e);
            seal();
            return false;
        }
        index().add(volume, locations);
        locations.forEach(each -> damaged.remove(each.id()));
        return true;
    }

    /** The index knows the volume before it exists, so that records without an fsync are never discovered. */
    private Disk.Appender begin() {
        index().add(volume, List.of());
        Disk.Appender file = disk.create(file(volume));
        open = file;
        disk.forceFolder(folders.folder(volume));
        return file;
    }

    private void seal() {
        try (Disk.Appender _ = open) {
            open = null;
        }
    }

    /** Returns only data that matches its checksums, in a direct buffer that a socket can send as it is. The caller releases it. */
    CompletableFuture<ByteBuf> read(ChunkId id, int from, int to) {
        // Compaction may move the chunk between the index lookup and the read.
        return Tasks.supply(
                () -> index().find(id)
                        .flatMap(at -> read(at, from, to))
                        .or(() -> index().find(id).flatMap(at -> readOrReport(at, from, to)))
                        .orElseThrow(() -> failure("this node has no intact replica")),
                readers);
    }

    private Optional<ByteBuf> readOrReport(Location at, int from, int to) {
        Optional<ByteBuf> bytes = read(at, from, to);
        if (bytes.isEmpty() && damaged.size() < DAMAGED_MAX && damaged.add(at.id())) {
            faults.incrementAndGet();
            LOG.warn("{} is damaged at {}; repair gets the chunk from another node", file(at.volume()), at.offset());
        }
        return bytes;
    }

    private Optional<ByteBuf> read(Location at, int from, int to) {
        int block = from / ChunkRecord.BLOCK_BYTES;
        int start = block * ChunkRecord.BLOCK_BYTES;
        int end = Math.min(at.length(), Math.ceilDiv(to, ChunkRecord.BLOCK_BYTES) * ChunkRecord.BLOCK_BYTES);
        if (to > end) {
            return Optional.empty();
        }
        ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(end - start);
        try {
            ByteBuffer blocks = buffer.nioBuffer(0, end - start);
            disk.read(file(at.volume()), at.offset() + ChunkRecord.HEAD_BYTES + start, blocks);
            return !blocks.hasRemaining() && ChunkRecord.matches(at.head().array(), block, blocks.flip())
                    ? Optional.of(buffer.setIndex(from - start, to - start).retain())
                    : Optional.empty();
        } catch (UncheckedIOException _) {
            return Optional.empty();
        } finally {
            buffer.release();
        }
    }

    static UncheckedIOException failure(String reason) {
        return new UncheckedIOException(reason, new IOException(reason));
    }

    /** Returns a number that grows whenever a chunk is found damaged or a write fails. */
    public long faults() {
        return faults.get();
    }

    /** Returns the free bytes of the usable folders, beyond their reserves. */
    public long available() {
        index();
        return folders.available();
    }

    // The methods below are for the maintenance thread only.

    public boolean has(ChunkId id) {
        return !damaged.contains(id)
                && index().find(id).filter(at -> folders.isUsable(at.volume())).isPresent();
    }

    public int damaged() {
        return damaged.size();
    }

    /** A corrupt chunk is kept until an intact replica replaces it: its other blocks may be the last ones. */
    public void scrub(ChunkId id) {
        index().find(id).flatMap(at -> readOrReport(at, 0, at.length())).ifPresent(ByteBuf::release);
    }

    /** Probes the folders, and marks the blobs as unchecked that have a damaged chunk, or one in a lost volume or a failed folder. */
    public void findLosses() {
        onWriter(() -> discover(index()));
        index().markUnchecked(damaged.stream().map(ChunkId::blob));
        lost.removeIf(folders::isUsable);
        for (long number : index().liveBytes().keySet()) {
            if (!folders.isUsable(number) && !lost.contains(number)) {
                index().markUnchecked(index().inVolume(number).map(at -> at.id().blob()));
                lost.add(number);
            }
        }
    }

    /** Removes the chunks of these blobs from the index, and returns their number. */
    public long forget(Stream<BlobId> blobs) {
        return blobs.flatMap(index()::chunks)
                .gather(Gatherers.windowFixed(CHUNKS_PER_REMOVAL))
                .mapToLong(ids -> {
                    index().remove(ids);
                    ids.forEach(damaged::remove);
                    return ids.size();
                })
                .sum();
    }

    /** Moves live chunks out of half-dead volumes, and deletes those. Returns the live bytes. */
    public long compact(Instant now) {
        List<Long> sparse = new ArrayList<>();
        onWriter(() -> {
            index().liveBytes().entrySet().stream()
                    // Empty volumes come first, since moving chunks needs space.
                    .sorted(Map.Entry.comparingByValue())
                    .filter(each -> isSparse(each.getKey(), each.getValue(), now))
                    .forEach(each -> sparse.add(each.getKey()));
            // Sealed volumes get no more appends, so the index lists all their contents.
            if (sparse.contains(volume)) {
                seal();
            }
        });
        for (long number : sparse) {
            index().inVolume(number)
                    .gather(Gatherers.windowFixed(CHUNKS_PER_MOVE))
                    .forEach(this::move);
            if (index().inVolume(number).findAny().isEmpty()) {
                disk.delete(file(number));
                index().removeVolume(number);
            }
        }
        return index().liveBytes().values().stream().mapToLong(Long::longValue).sum();
    }

    /** Rewrites all volumes that have deleted data. Returns false if one remains, because it has a damaged chunk or its folder has failed. */
    public boolean erase() {
        onWriter(this::seal);
        compact(Instant.MAX);
        return damaged.isEmpty() && folders.failures().isEmpty();
    }

    /** A volume in a failed folder stays known, so that it is deleted when the folder works again. */
    private boolean isSparse(long number, long live, Instant now) {
        if (!folders.isUsable(number)) {
            return live == 0 && folders.failures().isEmpty();
        }
        return live == 0
                || disk.find(file(number))
                        .filter(found -> live * (found.modified().plus(DEAD_MAX).isBefore(now) ? 1 : 2) < found.size())
                        .isPresent();
    }

    private void move(List<Location> some) {
        if (Thread.currentThread().isInterrupted()) {
            throw failure("the node is stopping");
        }
        List<byte[]> records = some.stream()
                .flatMap(at ->
                        readOrReport(at, 0, at.length())
                                .map(bytes -> ChunkRecord.of(at.id(), Buffers.toArray(bytes)))
                                .stream())
                .toList();
        onWriter(() -> write(records, true));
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

package meridian.edge.cache;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stored responses in files, one for each, with an index in memory that is rebuilt at the start. One thread changes
 * the files, after the index. Any failure of the disk only makes responses miss.
 *
 * <p>A checkpoint file has the number of the last purge whose deletions are durable.
 */
final class DiskTier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskTier.class);
    private static final int FOLDERS = 256;
    private static final int BLOCK = 4 << 10;
    /** Estimated bytes of heap for the objects of an entry. */
    private static final int ENTRY_OVERHEAD = 400;
    /** A random id, and after a soft purge its time. */
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})(?:-(\\d{1,18}))?");

    private static final long NOT_EXPIRED = Long.MAX_VALUE;

    private final Path folder;
    private final Environment ports;
    private final Disk disk;
    private final PurgeHistory history;
    private final BufferBudget budget;
    private final BooleanSupplier isFull;
    private final Index<StoredFile> index;
    private final Body empty;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(Tasks.threads("edge-cache-disk"));
    private final Queue<Runnable> pendingChanges = new ConcurrentLinkedQueue<>();
    private final Map<StoredFile, CompletableFuture<Optional<CachedResponse>>> reading = new ConcurrentHashMap<>();
    private final LongAdder errors = new LongAdder();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean closed;
    private volatile Optional<String> writeError = Optional.empty();

    // Used by the writer.
    private final Set<Path> unsyncedFolders = new HashSet<>();
    private boolean hasUndeletedFiles;

    /** @param expired when it was purged softly */
    record StoredFile(CacheKey key, List<String> tags, long id, long size, long expired) implements Index.Entry {}

    /**
     * @param indexMax bytes of heap
     * @param isFull whether the disk has reached its reserve
     */
    DiskTier(
            Path folder,
            CacheConfig config,
            long indexMax,
            Environment ports,
            BooleanSupplier isFull,
            PurgeHistory history,
            BufferBudget budget) {
        this.folder = folder;
        this.ports = ports;
        this.disk = ports.disk();
        this.history = history;
        this.budget = budget;
        this.isFull = isFull;
        this.empty = new Body(budget, new byte[0]);
        // A file is written before others are evicted for it.
        long blocks = Math.max(config.disk() - config.objectMax(), config.disk() / 2) / BLOCK;
        // An entry weighs its share of the disk or of the index, whichever is larger.
        double blocksPerHeapByte = (double) blocks / indexMax;
        this.index = new Index<>(
                blocks,
                file -> (int) Math.max(
                        (double) Math.ceilDiv(file.size, BLOCK),
                        blocksPerHeapByte
                                * (ENTRY_OVERHEAD + file.key.weight() + CachedResponse.tagsWeight(file.tags))),
                this::changed);
    }

    /**
     * Starts to index the existing files.
     *
     * @param onFound is called for each
     * @return the number in the checkpoint
     */
    long open(Consumer<CacheKey> onFound) {
        OptionalLong checkpoint = readCheckpoint();
        PurgeHistory.Position since = history.position();
        submit(() -> {
            try {
                disk.createPrivateFolder(folder);
                for (int i = 0; i < FOLDERS && !closed; i++) {
                    for (Path file : disk.list(subfolder(i))) {
                        if (checkpoint.isEmpty() || !recover(file, since, onFound)) {
                            delete(file);
                        }
                        applyChanges();
                    }
                }
            } catch (UncheckedIOException e) {
                // Files that are not in the index would miss purges.
                hasUndeletedFiles = true;
                failed(e);
            }
        });
        return checkpoint.orElse(0);
    }

    /** Empty if it is corrupt: then any file may have been purged. */
    private OptionalLong readCheckpoint() {
        try {
            if (!disk.exists(checkpointFile())) {
                return OptionalLong.of(0);
            }
            byte[] content = disk.read(checkpointFile());
            long number = new ByteReader(content).u64();
            return Arrays.equals(content, encodeCheckpoint(number)) ? OptionalLong.of(number) : OptionalLong.empty();
        } catch (UncheckedIOException | ByteReader.Malformed _) {
            return OptionalLong.empty();
        }
    }

    private static byte[] encodeCheckpoint(long number) {
        return new ByteWriter(2 * Long.BYTES).u64(number).u64(~number).toArray();
    }

    private boolean recover(Path path, PurgeHistory.Position since, Consumer<CacheKey> onFound) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        if (!name.matches()) {
            return false;
        }
        try {
            ResponseFile.Head head = new ResponseFile(disk, path).readHead(empty);
            StoredFile file = new StoredFile(
                    head.response().key(),
                    head.response().tags(),
                    HexFormat.fromHexDigitsToLong(name.group(1)),
                    head.fileSize(),
                    name.group(2) == null ? NOT_EXPIRED : Long.parseLong(name.group(2)));
            onFound.accept(file.key);
            return history.addUnlessPurged(since, file, () -> index.update(file.key, _ -> file));
        } catch (UncheckedIOException | ByteReader.Malformed _) {
            errors.increment();
            return false;
        }
    }

    /** Replaces the key's file in the background. */
    void write(CachedResponse response, PurgeHistory.Position since) {
        remove(response.key());
        // Queued responses are charged in full, so that a slow disk cannot exhaust the memory.
        int weight = response.weight();
        if (budget.hasRoom(2L * weight + budget.used())) {
            budget.charge(weight);
            submit(() -> {
                writeFile(response, since);
                budget.charge(-weight);
            });
        }
    }

    private void writeFile(CachedResponse response, PurgeHistory.Position since) {
        // After the checkpoint of a purge its files must not exist even briefly: a crash would keep them.
        if (closed
                || isFull.getAsBoolean()
                || since.isPurgedSince(response.key().url(), response.tags())) {
            return;
        }
        long id = ports.randomness().nextLong();
        Path path = path(id, NOT_EXPIRED);
        try {
            disk.createFolders(subfolder(id));
            long size = new ResponseFile(disk, path)
                    .write(response, Objects.requireNonNull(response.body().content()));
            StoredFile file = new StoredFile(response.key(), response.tags(), id, size, NOT_EXPIRED);
            writeError = Optional.empty();
            if (history.addUnlessPurged(since, file, () -> index.update(file.key, _ -> file))) {
                return;
            }
        } catch (UncheckedIOException e) {
            failed(e);
        }
        delete(path);
    }

    private void failed(UncheckedIOException e) {
        errors.increment();
        if (writeError.isEmpty()) {
            LOG.warn("Failed to write to the disk cache in {}: {}", folder, e.getMessage());
        }
        writeError = Optional.of(String.valueOf(e.getMessage()));
    }

    /**
     * Null if there is no such file. Concurrent reads of one file share the result.
     *
     * @param accept is called once, before they get it
     */
    @Nullable
    CompletableFuture<Optional<CachedResponse>> read(CacheKey key, Predicate<CachedResponse> accept) {
        StoredFile file = index.get(key);
        if (file == null) {
            return null;
        }
        CompletableFuture<Optional<CachedResponse>> started = new CompletableFuture<>();
        CompletableFuture<Optional<CachedResponse>> known = reading.putIfAbsent(file, started);
        if (known != null) {
            return known;
        }
        if (budget.hasRoom(file.size)) {
            budget.charge(file.size);
            Tasks.supply(() -> readFile(file).filter(accept))
                    .exceptionally(_ -> Optional.empty())
                    .thenAccept(started::complete)
                    .whenComplete((_, _) -> budget.charge(-file.size));
        } else {
            started.complete(Optional.empty());
        }
        started.whenComplete((_, _) -> reading.remove(file));
        return started;
    }

    private Optional<CachedResponse> readFile(StoredFile stored) {
        ResponseFile file = new ResponseFile(disk, path(stored.id, stored.expired));
        try {
            ResponseFile.Head head = file.readHead(empty);
            CachedResponse response = head.response().expiredAt(stored.expired);
            return Optional.of(response.withBody(new Body(budget, file.readBody(head)), response.length()))
                    .filter(_ -> response.key().equals(stored.key));
        } catch (UncheckedIOException | ByteReader.Malformed e) {
            LOG.debug("Failed to read {}", file.path(), e);
            errors.increment();
            index.update(stored.key, current -> stored.equals(current) ? null : current);
            submit(() -> {});
            return Optional.empty();
        }
    }

    /** The head of a stored response, without counting as a use. Blocks. */
    Optional<CachedResponse> peek(CacheKey key) {
        try {
            return Optional.ofNullable(index.peek(key))
                    .map(file -> new ResponseFile(disk, path(file.id, file.expired))
                            .readHead(empty)
                            .response()
                            .expiredAt(file.expired));
        } catch (UncheckedIOException | ByteReader.Malformed _) {
            return Optional.empty();
        }
    }

    /** Tells the eviction policy of a hit in memory, so that popular responses keep their files. */
    void touch(CacheKey key) {
        index.get(key);
    }

    void remove(CacheKey key) {
        if (index.peek(key) != null) {
            index.update(key, _ -> null);
            submit(() -> {});
        }
    }

    /** Takes effect at once, and on the files in the background. */
    List<CacheKey> purge(Purge purge, long now) {
        List<CacheKey> keys = index.purge(
                purge, file -> new StoredFile(file.key, file.tags, file.id, file.size, Math.min(file.expired, now)));
        if (!keys.isEmpty()) {
            submit(() -> {});
        }
        return keys;
    }

    private void changed(@Nullable StoredFile before, @Nullable StoredFile after) {
        bytes.addAndGet((after == null ? 0 : after.size) - (before == null ? 0 : before.size));
        if (before != null && !before.equals(after)) {
            Path old = path(before.id, before.expired);
            pendingChanges.add(
                    after != null && after.id == before.id
                            ? () -> rename(old, path(after.id, after.expired))
                            : () -> delete(old));
        }
    }

    private void rename(Path from, Path to) {
        try {
            unsyncedFolders.add(Objects.requireNonNull(to.getParent()));
            disk.rename(from, to);
        } catch (UncheckedIOException _) {
            delete(from);
        }
    }

    private void delete(Path file) {
        try {
            if (disk.exists(file)) {
                unsyncedFolders.add(Objects.requireNonNull(file.getParent()));
                disk.delete(file);
            }
        } catch (UncheckedIOException e) {
            hasUndeletedFiles = true;
            failed(e);
        }
    }

    /** Makes the purges so far durable, and records their number. Completes with whether that succeeded. */
    CompletableFuture<Boolean> checkpoint(long number) {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        boolean isSubmitted = submit(() -> {
            try {
                unsyncedFolders.forEach(disk::forceFolder);
                unsyncedFolders.clear();
                if (!hasUndeletedFiles && !closed && number > 0) {
                    disk.replace(checkpointFile(), encodeCheckpoint(number));
                }
                durable.complete(!hasUndeletedFiles && !closed);
            } catch (UncheckedIOException e) {
                failed(e);
                durable.complete(false);
            }
        });
        return isSubmitted ? durable : CompletableFuture.completedFuture(false);
    }

    /** Runs a task on the writer, between changes of the index being applied to the files. */
    private boolean submit(Runnable task) {
        try {
            writer.execute(() -> {
                applyChanges();
                task.run();
                applyChanges();
            });
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    private void applyChanges() {
        for (Runnable change = pendingChanges.poll(); change != null; change = pendingChanges.poll()) {
            change.run();
        }
    }

    private Path checkpointFile() {
        return folder.resolve("checkpoint");
    }

    private Path subfolder(long id) {
        return folder.resolve(HexFormat.of().toHexDigits((byte) id));
    }

    private Path path(long id, long expired) {
        return subfolder(id).resolve(HexFormat.of().toHexDigits(id) + (expired == NOT_EXPIRED ? "" : "-" + expired));
    }

    Index<StoredFile> index() {
        return index;
    }

    long bytes() {
        return bytes.get();
    }

    /** Failed writes, and files that could not be read. */
    long errors() {
        return errors.sum();
    }

    /** Why the last write failed, if it did. */
    Optional<String> writeError() {
        return writeError;
    }

    /** Waits for pending deletions. */
    @Override
    public void close() {
        closed = true;
        writer.close();
    }
}

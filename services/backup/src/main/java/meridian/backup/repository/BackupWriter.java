package meridian.backup.repository;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Clock;
import meridian.base.Environment;
import meridian.component.BackupSource;
import meridian.raft.Failures;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one backup. It reuses the packs of the previous one, and those that an interrupted one has left. */
public final class BackupWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

    private final Repository repository;
    private final Clock clock;
    private final Listener listener;
    private final Uploader uploader;
    private final PackWriter packs;
    private final List<Manifest.Item> items = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final Map<Long, Long> used = new HashMap<>();
    private long fullMillis;
    private long uploadedBytes;
    private BiFunction<BackupSource, BackupSource.Items, BackupSource.Items> routing = (_, own) -> own;

    /** Observes the progress of a backup. Its methods may block to limit the rate, or throw to cancel the backup. */
    public interface Listener {
        void begin(String item);

        void read(long bytes);

        /** Reports the size of immutable records that did not have to be read. */
        void skipped(long bytes);
    }

    /** Runs {@link BackupWriter#upload} on a suitable node. Several threads call it. */
    public interface Uploader {
        Uploaded upload(String kind, BackupSource.Part part);
    }

    /** The packs of a part, and the size of their files. */
    public record Uploaded(List<Long> packs, long bytes) {}

    /** Uploads a part into packs of its own, so that they are either used in full or not at all. */
    public static Uploaded upload(
            Repository repository,
            BackupSource source,
            BackupSource.Part part,
            Environment machine,
            Listener listener) {
        AtomicLong bytes = new AtomicLong();
        try (PackWriter own = new PackWriter(repository, Optional.empty(), machine, bytes::addAndGet)) {
            new RecordWriter(own, listener).writeImmutable(part.identity(), out -> source.read(part, out));
            own.flush();
            Tree tree = own.findImmutable(RecordWriter.label(part.identity())).orElseThrow();
            return new Uploaded(List.copyOf(tree.packs().keySet()), bytes.get());
        }
    }

    public BackupWriter(
            Repository repository, Path scratch, Environment machine, Listener listener, Uploader uploader) {
        this.uploader = uploader;
        this.repository = repository;
        this.clock = machine.clock();
        this.listener = listener;
        this.fullMillis = clock.unixMillis();
        this.packs = new PackWriter(repository, Optional.of(scratch), machine, bytes -> uploadedBytes += bytes);
    }

    /**
     * Loads the indexes of the reusable packs.
     *
     * @param fullEvery how old the last full backup may be
     */
    public void reuseExisting(Duration fullEvery) {
        Set<Long> present = repository.usablePacks();
        Set<Long> unreferenced = new HashSet<>(present);
        Map<Long, Long> previous = new HashMap<>();
        long chain = 0;
        for (Backup backup : repository.all()) {
            Optional<Manifest> manifest = repository.findManifest(backup);
            manifest.ifPresent(found -> unreferenced.removeAll(found.packs().keySet()));
            if (manifest.isPresent() && backup.time().toEpochMilli() <= fullMillis) {
                if (backup.isComplete() || manifest.get().fullMillis() != chain) {
                    previous.clear();
                }
                manifest.get().packs().forEach((pack, bytes) -> previous.merge(pack, bytes, Math::max));
                chain = manifest.get().fullMillis();
            }
        }
        unreferenced.forEach(pack -> packs.reuse(pack, Long.MAX_VALUE));
        if (previous.isEmpty() || fullMillis - chain >= fullEvery.toMillis()) {
            return;
        }
        fullMillis = chain;
        previous.keySet().retainAll(present);
        previous.forEach(packs::reuse);
    }

    /** Writes the items of a source, or throws. */
    public void add(BackupSource source) throws InterruptedException, ExecutionException {
        source.backUp(routing.apply(source, itemsOf(source)));
    }

    /** Lets a function send some items of each source to other writers. */
    public void routeWith(BiFunction<BackupSource, BackupSource.Items, BackupSource.Items> function) {
        routing = function;
    }

    /** Lists an item that another writer has written. Items are restored in the order of their sources. */
    public void list(Manifest.Item item) {
        items.add(item);
    }

    public Manifest.Item lastItem() {
        return items.getLast();
    }

    /** Returns the receiver of the source's items. */
    public BackupSource.Items itemsOf(BackupSource source) {
        return new BackupSource.Items() {
            @Override
            public BackupSource.Item begin(String name) {
                listener.begin(source.kind() + " " + name);
                return new ItemWriter(source.kind(), name);
            }

            @Override
            public void exclude(String name, String reason) {
                leaveOut(name, reason, false);
            }

            @Override
            public void fail(String name, String reason) {
                LOG.warn("The backup lacks {} {}: {}", source.kind(), name, reason);
                leaveOut(name, reason, true);
            }

            @Override
            public void upload(List<BackupSource.Part> parts, Consumer<BackupSource.Part> stored) {
                uploadAll(source.kind(), parts, stored);
            }

            private void leaveOut(String name, String reason, boolean failed) {
                items.add(new Manifest.Item(
                        source.kind(), name, clock.unixMillis(), 0, "NOT INCLUDED: " + reason, "", failed, null));
            }
        };
    }

    /** Each node uploads one part at a time. All threads have ended when this returns or throws. */
    private void uploadAll(String kind, List<BackupSource.Part> parts, Consumer<BackupSource.Part> stored) {
        if (parts.isEmpty()) {
            return;
        }
        listener.begin("the files of each " + kind);
        AtomicLong progress = new AtomicLong();
        AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
        Consumer<BackupSource.Part> step = part -> {
            try {
                if (!has(part)) {
                    adopt(uploader.upload(kind, part), part);
                }
                stored.accept(part);
                listener.skipped(part.bytes());
                progress.addAndGet(part.bytes());
            } catch (RuntimeException e) {
                failure.compareAndSet(null, e);
            }
        };
        // The parts that are already stored come first, so that their nodes can release them at once.
        Map<Boolean, List<BackupSource.Part>> known = parts.stream().collect(Collectors.partitioningBy(this::has));
        try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Tasks.virtualThreads("backup-parts"))) {
            Stream.of(true, false)
                    .flatMap(each -> known.getOrDefault(each, List.of()).stream())
                    .collect(Collectors.groupingBy(BackupSource.Part::node))
                    .values()
                    .forEach(ofNode -> threads.execute(() -> ofNode.stream()
                            .takeWhile(_ -> failure.get() == null)
                            .forEach(step)));
        }
        // The parts are counted again when their items refer to them.
        listener.skipped(-progress.get());
        RuntimeException first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    private synchronized boolean has(BackupSource.Part part) {
        return packs.findImmutable(RecordWriter.label(part.identity())).isPresent();
    }

    private synchronized void adopt(Uploaded uploaded, BackupSource.Part part) {
        uploaded.packs.forEach(pack -> packs.reuse(pack, Long.MAX_VALUE));
        uploadedBytes += uploaded.bytes;
        Refusal.unless(has(part), REFUSED, "The files that " + part.node() + " has uploaded are missing or damaged.");
    }

    /** Adds a source like {@link #add}, but a failure of the source only makes the backup partial. */
    public void tryAdd(BackupSource source) throws InterruptedException, ExecutionException {
        try {
            add(source);
        } catch (ExecutionException | RuntimeException e) {
            if (packs.hasFailed()
                    || e instanceof CancellationException
                    || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            LOG.warn("Failed to back up the items of kind {}", source.kind(), e);
            addError(source.kind(), Failures.message(e));
        }
    }

    public void addError(String kind, String reason) {
        errors.add(kind + ": " + reason);
    }

    /** Uploads the last pack. Afterwards the items can be read. */
    public Manifest finish() {
        packs.flush();
        return new Manifest(Manifest.FORMAT, fullMillis, clock.unixMillis(), uploadedBytes, items, errors, used);
    }

    /** Makes the backup visible. */
    public Backup commit(String name, Manifest manifest) {
        Refusal.unless(
                repository.usablePacks().containsAll(used.keySet()),
                REFUSED,
                "Packs were deleted or damaged during the backup.");
        Backup backup = new Backup(name, errors.isEmpty() ? Backup.Kind.COMPLETE : Backup.Kind.PARTIAL);
        repository.put(backup, manifest);
        return backup;
    }

    @Override
    public void close() {
        packs.close();
    }

    private final class ItemWriter extends RecordWriter implements BackupSource.Item {
        private final String kind;
        private final String name;
        private final long asOfMillis = clock.unixMillis();

        ItemWriter(String kind, String name) {
            super(BackupWriter.this.packs, BackupWriter.this.listener);
            this.kind = kind;
            this.name = name;
        }

        @Override
        public void finish(String summary) {
            Tree tree = close();
            tree.addUsageTo(BackupWriter.this.used);
            items.add(new Manifest.Item(
                    kind, name, asOfMillis, tree.bytes(), summary, tree.root().text(), false, null));
        }
    }
}

package meridian.store.state;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.KeyRange;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.raft.Role;
import meridian.raft.StateMachine;
import meridian.raft.UnstartedMember;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.store.Operation;
import meridian.store.Transaction;
import meridian.store.WatchEvent;
import meridian.store.apply.CatalogueRows;
import meridian.store.apply.ShardState;
import meridian.store.apply.State;
import meridian.store.log.FeatureLevel;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.rocks.DamagedData;
import meridian.store.rocks.Database;
import meridian.store.rocks.StorageConfig;
import meridian.store.rocks.Stored;

/** The replicated state: keys, leases, sessions and alarms on RocksDB, changed by the log and read through views. */
public final class StoreMachine implements StateMachine, AutoCloseable {
    public static final String DIVERGED = "this replica differs from the others, and is being rebuilt";

    /** The file in an encrypted snapshot that has the ID of its data key. */
    private static final String DATA_KEY = "DATA_KEY";

    /**
     * A larger state is not read completely at a start. Its blocks are checked when they are read, which the comparison of replicas does
     * periodically.
     */
    private static final long VERIFIED_BYTES_MAX = 32L << 20;

    /** This file marks a state in which a corrupt block was found, so that the next start checks all of it. */
    private static final String SUSPECT = "SUSPECT";

    private final Disk disk;
    private final StorageConfig config;
    private final StateFolders folders;
    private final int newestFeatureLevel;
    private final List<AppliedListener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong snapshots = new AtomicLong();
    private final ExecutorService cleanup = Executors.newSingleThreadExecutor(Tasks.virtualThreads("store-cleanup"));
    private final ChecksumWorker checksums = new ChecksumWorker();
    private volatile Generation generation;
    private volatile boolean diverged;
    private volatile boolean closed;

    private StoreMachine(
            Disk disk, StorageConfig config, StateFolders folders, int newestFeatureLevel, Optional<Seed> seed) {
        this.disk = disk;
        this.newestFeatureLevel = newestFeatureLevel;
        this.config = config;
        this.folders = folders;
        this.generation = folders.hasActive()
                ? open(folders.active(), disk.exists(folders.active().resolve(SUSPECT)))
                : create(seed);
    }

    /**
     * The first state of a shard.
     *
     * @param parents the sealed states in key order: none for a new space, one whose files a split shares, or two that a merge copies
     */
    public record Seed(KeyRange range, List<StoreMachine> parents) {}

    /** Creates a shard's state in an empty folder. It is durable when this returns. */
    public static StoreMachine found(Path folder, StorageConfig config, Disk disk, Seed seed) {
        return new StoreMachine(disk, config, new StateFolders(disk, folder), FeatureLevel.NEWEST, Optional.of(seed));
    }

    /**
     * Opens or creates the state in a folder.
     *
     * @throws DamagedData if it is corrupt
     * @throws Refusal if a newer version wrote it
     */
    public static StoreMachine open(Path folder, StorageConfig config, Disk disk) {
        return open(folder, config, disk, FeatureLevel.NEWEST);
    }

    /** Opens it as a version that supports commands up to this level. */
    public static StoreMachine open(Path folder, StorageConfig config, Disk disk, int newestFeatureLevel) {
        return new StoreMachine(disk, config, new StateFolders(disk, folder), newestFeatureLevel, Optional.empty());
    }

    private Generation open(Path folder, boolean verifiesAll) {
        return Generation.open(
                disk,
                folders,
                folder,
                config,
                newestFeatureLevel,
                verifiesAll ? Long.MAX_VALUE : VERIFIED_BYTES_MAX,
                () -> closed(folder));
    }

    private Generation create(Optional<Seed> seed) {
        Path folder = folders.reserve();
        seed.map(Seed::parents)
                .filter(parents -> parents.size() == 1)
                .map(List::getFirst)
                .ifPresent(parent -> parent.using(held -> {
                    held.database().checkpoint(folder);
                    return held;
                }));
        Generation created =
                Generation.create(disk, folders, folder, config, newestFeatureLevel, seed, () -> closed(folder));
        return activate(folder, created);
    }

    private Generation activate(Path folder, Generation opened) {
        try {
            folders.activate(folder);
            return opened;
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void closed(Path folder) {
        try {
            // The last reader may be a thread that must not wait for the disk.
            cleanup.execute(() -> folders.delete(folder));
        } catch (RejectedExecutionException _) {
            // Closed already: the next start deletes what is obsolete.
        }
    }

    /** The newest state, to be closed by the caller. */
    public View view() {
        View view = generation.view();
        while (!view.hold()) {
            requireOpen();
            view = generation.view();
        }
        return view;
    }

    /** Users, roles and permissions in the newest state. */
    public Access access() {
        return generation.view().access();
    }

    /** In the newest state. */
    public ShardState shard() {
        return generation.view().shard();
    }

    /**
     * Returns the keys to a revision, and drops unfinished transactions. Only for a copy that has applied no entry since it was opened.
     * The state's own revision stays, so that none is used twice.
     *
     * @throws IllegalStateException if the state does not have exactly the changes up to the revision
     */
    public void rewind(long revision) {
        State state = generation.state();
        if (revision < state.compacted() || revision > shard().closed(KeyRange.ALL, state.revision())) {
            throw new IllegalStateException("revision " + revision + " is compacted or incomplete");
        }
        generation.update(applier -> applier.rewind(revision));
    }

    /** The size of all versions in a shard; empty while it still has other keys of its parent. */
    public OptionalLong size() {
        return using(held -> {
            try (Stored stored = Stored.newest(held.database())) {
                return held.view()
                        .shard()
                        .range()
                        .map(range -> ShardSweep.read(stored, range))
                        .map(sweep -> sweep.next().isEmpty()
                                ? OptionalLong.of(held.state().size() - sweep.freedBytes())
                                : OptionalLong.empty())
                        .orElseGet(() -> OptionalLong.of(held.state().size()));
            }
        });
    }

    public StorageConfig storage() {
        return config;
    }

    public CatalogueRows catalogue() {
        return generation.state().catalogue();
    }

    /** The first entry of a cluster that is restored from this state. It has other nodes, and none of the spaces. */
    public void reset(List<KeyRange> forgotten) {
        Stream<StoreCommand> commands = Stream.concat(
                Stream.<StoreCommand>concat(
                        Stream.of(new StoreCommand.ChangeCatalogue(
                                catalogue().version(), catalogue().changesTo(Map.of()))),
                        unstarted().stream().map(member -> new StoreCommand.ForgetMember(member.peer()))),
                forgotten.stream()
                        .map(range -> new StoreCommand.Transact(Transaction.of(new Operation.Delete(range, false)))));
        // The new group's terms restart, and its log continues after the snapshot.
        apply(new Entry(
                new Position(1, applied().index() + 1),
                Timestamp.ZERO,
                commands.map(StoreCodec::encode).map(Command::sessionless).toList()));
    }

    /** Adds a listener for all entries applied from now on. */
    public void listen(AppliedListener listener) {
        listeners.add(listener);
    }

    public Sizes sizes() {
        return using(held -> {
            Database database = held.database();
            long onDisk = 0;
            for (Path file : disk.list(database.folder())) {
                onDisk += disk.find(file).map(Disk.Found::size).orElse(0L);
            }
            return new Sizes(onDisk, Math.min(onDisk, database.property("rocksdb.estimate-live-data-size")));
        });
    }

    /** Frees unused disk space. Blocks; applying and reading continue. */
    public void defragment() {
        using(held -> {
            held.database().compactFiles();
            return held;
        });
    }

    @Override
    public List<Bytes> apply(Entry entry) {
        Applier.Applied applied = using(held -> held.change(
                applier -> applier.apply(entry, listeners.stream().anyMatch(AppliedListener::wantsPrevious))));
        report(listener -> listener.applied(applied.changes()));
        applied.checksum().ifPresent(request -> checksums.start(view(), request.bytesPerSecond()));
        return applied.responses();
    }

    /** Empty unless the entry at the index has the last {@link StoreCommand.Checksum} that this process has applied. */
    public Optional<Future<StateChecksum>> checksumAt(long index) {
        return checksums.at(index);
    }

    /** From now until a snapshot replaces the state, it is neither read by clients nor copied. */
    public void markDiverged() {
        diverged = true;
    }

    public boolean isDiverged() {
        return diverged;
    }

    /** Whether an entry is being applied that is too large for one batch. That may take minutes, and all later entries wait. */
    public boolean isApplyingLargeEntry() {
        return generation.durability().isWritingSteps();
    }

    /** See {@link ContentImport}. */
    void load(Position position, List<WatchEvent> changes) {
        generation.update(applier -> applier.load(position, changes));
    }

    /** The whole state at one position, for {@link #installRows}. Applying continues meanwhile. */
    public void exportRows(Consumer<byte[]> out) {
        Refusal.unless(!diverged, REFUSED, DIVERGED);
        try (View view = view()) {
            view.exportRows(out);
        }
    }

    /** Replaces the state with one that was exported, possibly under another data key. */
    public void installRows(Consumer<Consumer<byte[]>> rows) {
        Path folder = folders.snapshots().resolve("rows");
        StateRows.write(rows, folder, config, disk);
        install(folder);
    }

    /** Exports all current client data. */
    public void export(ContentSink sink) {
        try (View view = view()) {
            view.access().asChanges().forEach(sink::access);
            view.leases().forEach(sink::lease);
            view.forEachChange(sink::change);
            sink.finish(view.compactedRevision());
        }
    }

    @Override
    public void skip(Position position) {
        generation.update(applier -> applier.skip(position));
    }

    @Override
    public Position applied() {
        return generation.state().applied();
    }

    @Override
    public Position durable() {
        return generation.durability().durable();
    }

    @Override
    public void persist() {
        using(held -> {
            held.persist();
            return held;
        });
    }

    @Override
    public Snapshot snapshot() {
        Refusal.unless(!diverged, REFUSED, DIVERGED);
        return using(held -> {
            disk.createFolders(folders.snapshots());
            Path folder = folders.snapshots().resolve(String.valueOf(snapshots.incrementAndGet()));
            held.durability().checkpoint(folder);
            if (encryption().isEnabled()) {
                disk.replace(
                        folder.resolve(DATA_KEY),
                        Bytes.utf8(encryption().keyId()).array());
            }
            return new Checkpoint(disk, folder, State.peek(folder, encryption()).applied());
        });
    }

    /** The ID of the key that encrypts the snapshot in a folder; empty for none. */
    public static String dataKeyId(Path snapshot, Disk disk) {
        return disk.find(snapshot.resolve(DATA_KEY))
                .map(file -> Bytes.wrap(disk.read(file.real())).toUtf8())
                .orElse("");
    }

    @Override
    public Encryption encryption() {
        return config.encryption();
    }

    @Override
    public void install(Path received) {
        Path folder = folders.reserve();
        disk.rename(received, folder);
        Generation next = activate(folder, openReceived(folder));
        Generation before = generation;
        generation = next;
        diverged = false;
        before.close();
        report(AppliedListener::replaced);
    }

    private Generation openReceived(Path folder) {
        try {
            return open(folder, true);
        } catch (RuntimeException e) {
            closed(folder);
            throw e;
        }
    }

    @Override
    public List<UnstartedMember> unstarted() {
        return generation.state().unstarted();
    }

    @Override
    public int featureLevel() {
        return generation.state().featureLevel();
    }

    @Override
    public int newestFeatureLevel() {
        return newestFeatureLevel;
    }

    @Override
    public void roleChanged(Role role, long term) {
        report(listener -> listener.roleChanged(role, term));
    }

    @Override
    public void close() {
        try {
            persist();
        } finally {
            closed = true;
            checksums.close();
            generation.close();
            cleanup.close();
        }
    }

    /** A space may be deleted while requests are in flight. */
    private void requireOpen() {
        if (closed) {
            throw new Refusal(UNAVAILABLE, "the store is closed");
        }
    }

    private void report(Consumer<AppliedListener> news) {
        listeners.forEach(news);
    }

    /** The state may be replaced and closed concurrently, so its user must hold a reference. */
    private <T> T using(Function<Generation, T> work) {
        Generation held = generation;
        while (!held.database().hold()) {
            requireOpen();
            held = generation;
        }
        try {
            return work.apply(held);
        } catch (UncheckedIOException e) {
            if (Database.isDueToDamage(e)) {
                disk.replace(folders.active().resolve(SUSPECT), new byte[0]);
            }
            throw e;
        } finally {
            held.database().release();
        }
    }

    /**
     * @param onDisk bytes of all files
     * @param inUse estimated bytes after {@link #defragment}
     */
    public record Sizes(long onDisk, long inUse) {}

    private record Checkpoint(Disk disk, Path folder, Position position) implements Snapshot {
        @Override
        public void close() {
            disk.delete(folder);
        }
    }
}

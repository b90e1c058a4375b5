package meridian.store.state;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.raft.Position;
import meridian.store.rocks.Database;
import meridian.store.rocks.ManifestChecksum;
import meridian.store.rocks.StorageConfig;

/** One state, from its opening until a snapshot from another node replaces it. */
final class Generation {
    private final Disk disk;
    private final Database database;
    private final Applier applier;
    private final HistoryCompactor compactor;
    private final ReentrantLock persisting = new ReentrantLock();
    private ManifestChecksum checksum;
    private volatile View view;
    private volatile Position durable;

    private Generation(Disk disk, ManifestChecksum checksum, Applier applier) {
        this.disk = disk;
        this.database = applier.database();
        this.checksum = checksum;
        this.applier = applier;
        this.durable = applier.state().applied();
        this.view = new View(database, applier.state(), applier.access(), applier.shard());
        this.compactor = HistoryCompactor.start(
                database, applier.state().compacted(), applier.shard().range(), this::publish);
    }

    /**
     * Opens a state and checks every byte of it.
     *
     * @param whenClosed run once the files are no longer in use
     */
    static Generation open(Disk disk, Path folder, StorageConfig config, int newestFeatureLevel, Runnable whenClosed) {
        ManifestChecksum.check(disk, folder);
        Database database = Database.open(folder, config, whenClosed);
        return closeOnFailure(database, () -> {
            database.verify();
            return begin(disk, new Applier(database, newestFeatureLevel));
        });
    }

    /**
     * Creates a state: an empty one, or from a checkpoint that this process has just put into the folder.
     *
     * @param shard the range, if it is the first state of a shard
     */
    static Generation create(
            Disk disk,
            Path folder,
            StorageConfig config,
            int newestFeatureLevel,
            Optional<KeyRange> shard,
            Runnable whenClosed) {
        disk.createFolders(folder);
        Database database = Database.open(folder, config, whenClosed);
        return closeOnFailure(database, () -> {
            Applier applier = new Applier(database, newestFeatureLevel);
            shard.ifPresent(range -> {
                applier.found(range);
                database.flush();
            });
            return begin(disk, applier);
        });
    }

    private static Generation begin(Disk disk, Applier applier) {
        ManifestChecksum checksum =
                new ManifestChecksum(disk, applier.database().folder());
        checksum.write();
        return new Generation(disk, checksum, applier);
    }

    private static Generation closeOnFailure(Database database, Supplier<Generation> open) {
        try {
            return open.get();
        } catch (RuntimeException e) {
            database.release();
            throw e;
        }
    }

    Database database() {
        return database;
    }

    /** Changes the state, and makes that visible. */
    synchronized <T> T change(Function<Applier, T> change) {
        T result = change.apply(applier);
        publish();
        return result;
    }

    synchronized void update(Consumer<Applier> change) {
        change.accept(applier);
        publish();
    }

    State state() {
        return view.state();
    }

    /** The newest view, to be closed by the caller; it may already be closed if the generation has been replaced. */
    View view() {
        return view;
    }

    private synchronized void publish() {
        View before = view;
        View next = new View(database, applier.state(), applier.access(), applier.shard());
        view = next;
        before.close();
        if (next.compactedRevision() > before.compactedRevision()) {
            compactor.sweepBefore(next.compactedRevision());
        }
    }

    Position durable() {
        return durable;
    }

    /** The lock is deliberately held during disk I/O: one seal is written at a time. */
    void persist() {
        persisting.lock();
        try {
            Position position = state().applied();
            database.flush();
            if (checksum.isOutdated()) {
                checksum = new ManifestChecksum(disk, database.folder());
            }
            checksum.write();
            durable = position;
        } finally {
            persisting.unlock();
        }
    }

    /** Releases the database, which closes when its last view is closed. */
    void close() {
        compactor.close();
        applier.close();
        view.close();
        database.release();
    }
}

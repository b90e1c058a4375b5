package meridian.store.state;

import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import meridian.base.Disk;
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
        this.view = new View(database, applier.state(), applier.access());
        this.compactor = HistoryCompactor.start(database, applier.state().compacted());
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
            return begin(disk, database, newestFeatureLevel);
        });
    }

    /** Creates an empty state in a folder that does not exist yet. */
    static Generation create(
            Disk disk, Path folder, StorageConfig config, int newestFeatureLevel, Runnable whenClosed) {
        disk.createFolders(folder);
        Database database = Database.open(folder, config, whenClosed);
        return closeOnFailure(database, () -> begin(disk, database, newestFeatureLevel));
    }

    private static Generation begin(Disk disk, Database database, int newestFeatureLevel) {
        ManifestChecksum checksum = new ManifestChecksum(disk, database.folder());
        checksum.write();
        return new Generation(disk, checksum, new Applier(database, newestFeatureLevel));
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

    Applier applier() {
        return applier;
    }

    State state() {
        return view.state();
    }

    /** The newest view, to be closed by the caller; it may already be closed if the generation has been replaced. */
    View view() {
        return view;
    }

    /** Makes what was applied visible. */
    void publish() {
        View before = view;
        View next = new View(database, applier.state(), applier.access());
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

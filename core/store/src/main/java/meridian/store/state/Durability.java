package meridian.store.state;

import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import meridian.base.Disk;
import meridian.base.Invariant;
import meridian.raft.Position;
import meridian.store.rocks.Database;
import meridian.store.rocks.ManifestChecksum;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that the files from which a replica restarts, and all copies of them, contain only whole entries.
 *
 * <p>An ordinary entry is one atomic batch. An entry that is too large for that, such as a range delete of millions of keys, is written
 * in steps, and RocksDB may flush between them. So before the first step a checkpoint of the database becomes the active state. After a
 * crash the replica opens that checkpoint and applies the entry again. After the last step the database is flushed and becomes the active
 * state again. A checkpoint consists of hard links, so its cost does not depend on the size of the state.
 */
final class Durability {
    private final Disk disk;
    private final StateFolders folders;
    private final Database database;

    /** It is held during disk I/O, and from the first to the last step of an entry. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile Position durable = Position.START;

    /** The checkpoint from before the entry that is being written in steps. It remains set if that entry fails. */
    private volatile @Nullable Path beforeSteps;

    Durability(Disk disk, StateFolders folders, Database database) {
        this.disk = disk;
        this.folders = folders;
        this.database = database;
    }

    /** Records the position of a state that was just opened or created. */
    void opened(Position position) {
        database.seal(disk);
        durable = position;
    }

    Position durable() {
        return durable;
    }

    /** Makes everything up to the applied position durable. */
    void persist(Supplier<Position> applied) {
        lock.lock();
        try {
            database.mergeSmallFiles();
            Position position = applied.get();
            flush();
            durable = position;
        } finally {
            lock.unlock();
        }
    }

    private void flush() {
        database.flush();
        database.seal(disk);
    }

    /** Links the files into a folder that must not exist yet. Waits for an entry that is being written in steps. */
    void checkpoint(Path folder) {
        lock.lock();
        try {
            Invariant.check(beforeSteps == null, "the state contains part of an entry that has failed");
            database.checkpoint(folder);
            new ManifestChecksum(disk, folder).write();
        } finally {
            lock.unlock();
        }
    }

    boolean isWritingSteps() {
        return beforeSteps != null;
    }

    /**
     * Before an entry's first step, takes the checkpoint from which a restart would begin. The applying thread calls this before each
     * step.
     */
    void beforeStep() {
        if (!lock.isHeldByCurrentThread()) {
            lock.lock();
            Path folder = folders.reserve();
            checkpoint(folder);
            folders.activate(folder);
            beforeSteps = folder;
        }
    }

    /** Flushes an entry that was written in steps, and deletes its checkpoint. The applying thread calls this when an entry is complete. */
    void entryWritten() {
        Path folder = beforeSteps;
        if (folder != null) {
            flush();
            folders.activate(database.folder());
            beforeSteps = null;
            folders.delete(folder);
        }
    }

    /** Releases the lock that {@link #beforeStep} has taken. The applying thread calls this after each entry, even a failed one. */
    void entryEnded() {
        if (lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
    }
}

package meridian.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.net.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a state with another member's at the same log index, which Ratis need not know of. Applying pauses while the snapshot is
 * fetched, so that it cannot pass the snapshot's index.
 */
final class StateRebuild {
    private static final Duration DOWNLOAD_TIMEOUT = Duration.ofHours(12);

    private final StateMachine machine;
    private final Disk disk;
    private final Path folder;

    /** Held for each change of the state. */
    private final ReentrantLock lock = new ReentrantLock();

    private SnapshotFetch.@Nullable Received fetched;
    private boolean closed;

    /** The folder is not that of {@link SnapshotFetch#leftover}: after a crash this snapshot may be ahead of the log. */
    StateRebuild(StateMachine machine, Disk disk, Path folder) {
        this.machine = machine;
        this.disk = disk;
        this.folder = folder;
        disk.delete(folder);
    }

    /** @param mustApply ends the pause, as for a leader, without which no write completes */
    void from(NodeId source, Transport transport, BooleanSupplier mustApply)
            throws InterruptedException, ExecutionException {
        lock.lockInterruptibly();
        try (SnapshotFetch fetch = new SnapshotFetch(transport, disk, folder)) {
            if (!closed && fetched == null && !mustApply.getAsBoolean()) {
                CompletableFuture<SnapshotFetch.Received> download = fetch.fetch(source);
                Poll.until(DOWNLOAD_TIMEOUT, () -> download.isDone() || mustApply.getAsBoolean());
                fetched = download.isDone() ? download.get() : null;
                installIfReached();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Runs a change of the state by the log. */
    void guard(Runnable change) {
        lock.lock();
        try {
            change.run();
            installIfReached();
        } finally {
            lock.unlock();
        }
    }

    /** The snapshot of a source that was behind this member is of no use. */
    private void installIfReached() {
        SnapshotFetch.Received snapshot = fetched;
        if (snapshot != null && snapshot.position().index() <= machine.applied().index()) {
            fetched = null;
            if (snapshot.position().equals(machine.applied())) {
                machine.install(snapshot.folder());
            }
            disk.delete(folder);
        }
    }

    void close() {
        guard(() -> closed = true);
    }
}

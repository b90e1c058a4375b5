package meridian.store.rocks;

import java.util.concurrent.Semaphore;

/**
 * The heap that all groups of a node may use together to apply entries and to build the results of reads. Work that needs more than a
 * mebibyte waits here for its share. The budget never refuses anything, so it cannot make replicas differ.
 *
 * <p>It has one pool for changes that are not written yet, and one for results. Work that holds memory for changes may wait for memory
 * for results. That includes room for changes, so its holder never waits again, and there is no deadlock.
 */
public final class MemoryBudget {
    /** The most that one read or one entry reserves for its results. */
    public static final long RESULT_BYTES_MAX = 96L << 20;

    private static final long STEP_BYTES = 16L << 20;
    private static final long UNRESERVED_BYTES = 1L << 20;

    /** A quarter of the heap. Nodes that run in one process share the heap, and so they share this budget. */
    public static final MemoryBudget OF_PROCESS =
            new MemoryBudget(Runtime.getRuntime().maxMemory() / 4, STEP_BYTES);

    private final long stepBytes;
    private final Semaphore changes;
    private final Semaphore results;

    /**
     * @param bytes is raised to what the largest entry needs
     * @param stepBytes see {@link #stepBytes}
     */
    public MemoryBudget(long bytes, long stepBytes) {
        this.stepBytes = stepBytes;
        this.changes = new Semaphore(kibibytes(Math.max(stepBytes, bytes / 3)), true);
        this.results = new Semaphore(kibibytes(Math.max(RESULT_BYTES_MAX, bytes - bytes / 3)), true);
    }

    private static int kibibytes(long bytes) {
        return Math.toIntExact(Math.ceilDiv(bytes, 1024));
    }

    /** Returns the size at which an entry writes its changes so far, instead of keeping them until its end. */
    public long stepBytes() {
        return stepBytes;
    }

    /** Returns an empty reservation. A thread must not use two at a time. */
    public Reservation reservation() {
        return new Reservation();
    }

    /** The memory of one entry or one read. */
    public final class Reservation implements AutoCloseable {
        private int forChanges;
        private int forResults;

        private Reservation() {}

        /** Reports the size of the unwritten changes. Once they are large, it waits for the memory of a whole step. */
        public void forChanges(long bytes) {
            if (bytes > UNRESERVED_BYTES && forChanges == 0 && forResults == 0) {
                forChanges = kibibytes(stepBytes);
                changes.acquireUninterruptibly(forChanges);
            }
        }

        /** Reports the size of the results. Once they are large, it waits for as much memory as they may need in the end. */
        public void forResults(long bytes, long bytesMax) {
            if (bytes > UNRESERVED_BYTES && forResults == 0) {
                forResults = kibibytes(Math.min(bytesMax, RESULT_BYTES_MAX));
                results.acquireUninterruptibly(forResults);
            }
        }

        /** Reports that the changes have been written, so that other groups get their turn between the steps of a large entry. */
        public void changesWritten() {
            if (forChanges > 0) {
                changes.release(forChanges);
                forChanges = 0;
            }
        }

        @Override
        public void close() {
            changesWritten();
            if (forResults > 0) {
                results.release(forResults);
                forResults = 0;
            }
        }
    }
}

package meridian.worker.connect;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Derives the horizon of one partition from observations of its offsets. All times are Unix milliseconds. */
final class PartitionProgress {
    private static final int ENDS_MAX = 1_000;

    /** @param complete the partition had all the source's records from before this time */
    private record Sample(long time, long complete) {}

    private final long idleMillis;

    /** The last observation of each end offset that the job has not passed. */
    private final NavigableMap<Long, Sample> ends = new TreeMap<>();

    /** The times of the observations just before the last two commits. */
    private final Deque<Long> commits = new ArrayDeque<>();

    /** The job has read all records from before this time. */
    private long caughtUp;

    /** The job has read a record, or has started, after this time. */
    private long readAfter;

    /**
     * Whether it may have been idle since it last kept up. Flink ignores a partition that becomes active again until its watermark has reached
     * that of the others, so only {@link #caughtUp} protects its backlog.
     */
    private boolean waking;

    /** When the first commit after being idle was seen, or 0. */
    private long woke;

    private long committed = -1;
    private long observed;
    private long advanced;

    PartitionProgress(long started, Duration idle) {
        // A quarter is left for the difference between the clocks of the worker and the job.
        idleMillis = idle.toMillis() * 3 / 4;
        readAfter = started;
        observed = started;
        advanced = started;
    }

    /** @param offset what the job has committed at its last checkpoint, or -1 */
    synchronized void observe(long now, long complete, long offset, long end) {
        if (offset > committed) {
            woke = woke == 0 ? now : woke;
            waking &= caughtUp < woke;
            // The last record that the job has read did not exist while the partition was shorter.
            Map<Long, Sample> passed = ends.headMap(offset);
            for (Sample sample : passed.values()) {
                readAfter = Math.max(readAfter, sample.time);
                caughtUp = Math.max(caughtUp, sample.complete);
            }
            passed.clear();
            // Within a backlog: it was read after the previous checkpoint began, which was after the commit before
            // that.
            if (commits.size() == 2) {
                readAfter = Math.max(readAfter, commits.remove());
            }
            commits.add(observed);
            committed = offset;
            advanced = now;
        }
        if (ends.size() < ENDS_MAX) {
            ends.put(end, new Sample(now, complete));
        }
        observed = now;
    }

    synchronized void caughtUp(long asOf) {
        if (asOf > caughtUp) {
            caughtUp = asOf;
            advanced = observed;
        }
        if (caughtUp > readAfter + idleMillis) {
            waking = true;
            woke = 0;
        }
    }

    synchronized long horizon() {
        return waking ? caughtUp : Math.max(caughtUp, readAfter + idleMillis);
    }

    /** Returns when the partition was last seen to deliver records or to have none waiting. */
    synchronized long advanced() {
        return advanced;
    }
}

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

    /** The last time at which the partition had each end offset that the job has not passed. */
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    /** The times of the observations just before the last two commits. */
    private final Deque<Long> commits = new ArrayDeque<>();

    /** The job has read all records from before this time. */
    private long caughtUp;

    /** The job has read a record, or has started, after this time. */
    private long readAfter;

    private long committed = -1;
    private long observed;
    private long advanced;

    PartitionProgress(long started) {
        readAfter = started;
        observed = started;
        advanced = started;
    }

    /** @param offset what the job has committed at its last checkpoint, or -1 */
    synchronized void observe(long now, long offset, long end) {
        if (offset > committed) {
            // The last record that the job has read did not exist while the partition was shorter.
            Map<Long, Long> passed = ends.headMap(offset);
            passed.values().forEach(time -> readAfter = Math.max(readAfter, time));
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
            ends.put(end, now);
        }
        observed = now;
    }

    synchronized void caughtUp(long asOf) {
        if (asOf > caughtUp) {
            caughtUp = asOf;
            advanced = observed;
        }
    }

    /** A quarter of the idle time is left for the difference between the clocks of the worker and the job. */
    synchronized long horizon(Duration idle) {
        return Math.max(caughtUp, readAfter + idle.toMillis() * 3 / 4);
    }

    /** Returns when the partition was last seen to deliver records or to have none waiting. */
    synchronized long advanced() {
        return advanced;
    }
}

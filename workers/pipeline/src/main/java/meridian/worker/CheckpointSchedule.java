package meridian.worker;

import java.time.Duration;

/** Decides when the worker takes a checkpoint. A backup suspends checkpoints, because each one deletes the files of the one before. */
final class CheckpointSchedule {
    private static final long FIRST_PAUSE_MILLIS = 250;
    private static final long WAIT_MILLIS_MAX = 500;

    private long pauseMillis = FIRST_PAUSE_MILLIS;
    private long waitedMillis;
    private long suspendedUntilMillis;
    private boolean requested;

    /** The backup also waits for the next checkpoint, so that one is due as soon as the suspension ends. */
    synchronized void suspendUntil(long unixMillis) {
        if (unixMillis != suspendedUntilMillis) {
            suspendedUntilMillis = unixMillis;
            requested = true;
        }
    }

    /** Returns how long to wait before the next call of {@link #isDue}, and counts that time as passed. */
    synchronized long nextWaitMillis() {
        long wait =
                waitedMillis < pauseMillis ? Math.min(pauseMillis - waitedMillis, WAIT_MILLIS_MAX) : WAIT_MILLIS_MAX;
        waitedMillis += wait;
        return wait;
    }

    /** Returns true once for each checkpoint. */
    synchronized boolean isDue(long unixMillis) {
        boolean due = (requested || waitedMillis >= pauseMillis) && unixMillis >= suspendedUntilMillis;
        if (due) {
            waitedMillis = 0;
            requested = false;
        }
        return due;
    }

    /** The first checkpoints come sooner than the interval, because results are not visible before one. */
    synchronized void completed(Duration interval) {
        pauseMillis = Math.min(2 * pauseMillis, interval.toMillis());
    }
}

package meridian.time;

import java.util.concurrent.locks.StampedLock;
import java.util.function.LongFunction;
import meridian.base.Clock;
import meridian.base.Ticker;

/**
 * A node's clock and its current time estimate. Readers never see an update in progress, so readings are monotonic
 * across threads.
 */
final class NodeClock {
    private final Clock machine;
    private final Ticker ticker;
    private final StampedLock courses = new StampedLock();
    private volatile TimeEstimate knowledge;

    NodeClock(Clock machine, Ticker ticker, TimeEstimate knowledge) {
        this.machine = machine;
        this.ticker = ticker;
        this.knowledge = knowledge;
    }

    TimeEstimate knowledge() {
        return knowledge;
    }

    /** Returns the machine's time until the first synchronisation, and monotonic from then on. */
    long unixNanos() {
        long stamp = courses.tryOptimisticRead();
        ClockDiscipline discipline = knowledge.discipline();
        if (discipline == null) {
            return machine.unixNanos();
        }
        long time = discipline.at(ticker.nanos());
        return courses.validate(stamp) ? time : sampleUnderLock().time();
    }

    Sample poll() {
        long stamp = courses.tryOptimisticRead();
        Sample sample = new Sample(knowledge, ticker.nanos(), machine.unixNanos());
        return courses.validate(stamp) ? sample : sampleUnderLock();
    }

    private Sample sampleUnderLock() {
        long stamp = courses.readLock();
        try {
            return new Sample(knowledge, ticker.nanos(), machine.unixNanos());
        } finally {
            courses.unlockRead(stamp);
        }
    }

    /**
     * Publishes a new estimate. Earlier reads used the old discipline.
     *
     * @param next the new estimate, with the old discipline or one that continues it at this monotonic time
     */
    void know(LongFunction<TimeEstimate> next) {
        long stamp = courses.writeLock();
        try {
            knowledge = next.apply(ticker.nanos());
        } finally {
            courses.unlockWrite(stamp);
        }
    }

    /** The estimate and both machine clocks, read together. */
    record Sample(TimeEstimate known, long tick, long wall) {
        /** Returns how much the offset between the two clocks has grown since the estimate's epoch. */
        long slept() {
            return wall - tick - known.reading().distance();
        }

        long time() {
            ClockDiscipline discipline = known.discipline();
            return discipline == null ? wall : discipline.at(tick);
        }
    }
}

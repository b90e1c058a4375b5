package meridian.edge.balance;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Exponentially weighted moving average with time decay, written concurrently by all event loops.
 *
 * <p>The average and its timestamp share one word, so they are read atomically. The timestamp's resolution is about a
 * millisecond.
 */
final class Average {
    private static final int STEP_BITS = 20;

    private final AtomicLong valueAndStep = new AtomicLong();
    private final float steps;

    /** @param decay the time in which old values fall to about a third of their weight */
    Average(Duration decay) {
        this.steps = Math.max(1, decay.toNanos() >> STEP_BITS);
    }

    /** The average, initially zero. */
    float value() {
        return value(valueAndStep.get());
    }

    /** The average decayed to now; it fades while no value arrives. */
    float faded(long now) {
        long word = valueAndStep.get();
        float value = value(word);
        return value == 0 ? 0 : value * kept(word, now);
    }

    /** @param least the minimum weight of the new value, however little time has passed, from 0 to 1 */
    void add(long now, float value, float least) {
        long old = valueAndStep.get();
        while (true) {
            float average = value(old);
            float moved = average + (value - average) * Math.max(least, 1 - kept(old, now));
            long seen = valueAndStep.compareAndExchange(old, word(moved, later(old, now)));
            if (seen == old) {
                return;
            }
            old = seen;
        }
    }

    private float kept(long word, long now) {
        int elapsed = step(now) - (int) word;
        return elapsed <= 0 ? 1 : (float) Math.exp(-elapsed / steps);
    }

    /** Loops read the time before they write, so {@code now} may be older than the stored timestamp. */
    private static int later(long word, long now) {
        int known = (int) word;
        return known + Math.max(0, step(now) - known);
    }

    private static int step(long now) {
        return (int) (now >> STEP_BITS);
    }

    private static float value(long word) {
        return Float.intBitsToFloat((int) (word >>> Integer.SIZE));
    }

    private static long word(float value, int step) {
        return (long) Float.floatToRawIntBits(value) << Integer.SIZE | Integer.toUnsignedLong(step);
    }
}

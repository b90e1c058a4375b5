package meridian.base;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A latency histogram. Thread-safe and lock-free. */
public final class Durations {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int RECENT = 8;

    /** Bucket bounds in seconds. */
    private static final double[] STEPS = {
        0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5
    };

    private static final long[] STEPS_NANOS = Arrays.stream(STEPS)
            .mapToLong(step -> Math.round(step * NANOS_PER_SECOND))
            .toArray();

    /** One more than there are bounds, for the overflow bucket. */
    private final AtomicLongArray counts = new AtomicLongArray(STEPS.length + 1);

    private final AtomicLong sumNanos = new AtomicLong();

    private final AtomicReferenceArray<@Nullable Interval> recent = new AtomicReferenceArray<>(RECENT);
    private final AtomicInteger next = new AtomicInteger();

    /** In a {@link Ticker}'s nanoseconds. */
    public record Interval(long begin, long end) {}

    /** Also keeps the interval briefly, for traces. */
    public void add(long begin, long end) {
        add(end - begin);
        recent.set(Math.floorMod(next.getAndIncrement(), RECENT), new Interval(begin, end));
    }

    /** Of the last few. */
    public List<Interval> endedSince(long nanos) {
        List<Interval> found = new ArrayList<>();
        for (int i = 0; i < RECENT; i++) {
            Interval each = recent.get(i);
            if (each != null && each.end - nanos >= 0) {
                found.add(each);
            }
        }
        return found;
    }

    public void add(long nanos) {
        int step = 0;
        while (step < STEPS_NANOS.length && nanos > STEPS_NANOS[step]) {
            step++;
        }
        counts.getAndIncrement(step);
        sumNanos.getAndAdd(nanos);
    }

    /** The upper bound of each bucket, in seconds; unbounded for the last. */
    public static double[] steps() {
        double[] all = Arrays.copyOf(STEPS, STEPS.length + 1);
        all[STEPS.length] = Double.POSITIVE_INFINITY;
        return all;
    }

    /** The count in each bucket. */
    public long[] counts() {
        return LongStream.range(0, counts.length())
                .map(step -> counts.get((int) step))
                .toArray();
    }

    public double sumSeconds() {
        return sumNanos.get() / NANOS_PER_SECOND;
    }
}

package meridian.chaos.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Ticker;

/** The times of a run's responses and faults. Any thread may record a response. */
public final class Timeline {
    /** Anything shorter is the normal interval between two writes. */
    private static final Duration GAP_MIN = Duration.ofMillis(100);

    private final Ticker ticker;
    private final long begin;
    private final List<Latencies> seconds = new ArrayList<>();
    private final List<Stretch> gaps = new ArrayList<>();
    private final List<FaultPeriod> troubles = new ArrayList<>();
    private Duration lastWrite = Duration.ZERO;

    public Timeline(Ticker ticker) {
        this.ticker = ticker;
        this.begin = ticker.nanos();
    }

    /** A period of the run, relative to its start. */
    public record Stretch(Duration begin, Duration end) {
        public Duration length() {
            return end.minus(begin);
        }

        public boolean touches(Stretch other) {
            return begin.compareTo(other.end) < 0 && end.compareTo(other.begin) > 0;
        }
    }

    /** A fault, from its injection until recovery. */
    public record FaultPeriod(String name, Stretch stretch) {}

    /**
     * The responses of one second.
     *
     * @param median the median latency; zero without responses, like {@code high}
     * @param high the 99th percentile
     */
    public record Second(int responses, Duration median, Duration high) {}

    /** The elapsed time of the run. */
    public Duration now() {
        return ticker.since(begin);
    }

    /** Of this run, by the ticker's count. */
    long nanos() {
        return ticker.nanos();
    }

    /** The ticker's value at that time of the run. */
    long nanosAt(Duration time) {
        return begin + time.toNanos();
    }

    /** Writers are running from here on, so gaps count as outages. */
    public synchronized void beginWrites() {
        lastWrite = now();
    }

    /** Records a response to a request sent at that ticker value. */
    synchronized void responded(long requested, boolean write) {
        Duration now = now();
        while (seconds.size() <= now.toSeconds()) {
            seconds.add(new Latencies());
        }
        seconds.get((int) now.toSeconds()).add(ticker.since(requested).toNanos());
        if (write) {
            if (now.minus(lastWrite).compareTo(GAP_MIN) >= 0) {
                gaps.add(new Stretch(lastWrite, now));
            }
            lastWrite = now;
        }
    }

    public synchronized void wentWrong(FaultPeriod error) {
        troubles.add(error);
    }

    public synchronized List<FaultPeriod> troubles() {
        return List.copyOf(troubles);
    }

    /** The longest write gap that overlaps the period. */
    public synchronized Duration longestGap(Stretch within) {
        Stretch open = new Stretch(lastWrite, now());
        return Stream.concat(gaps.stream(), Stream.of(open))
                .filter(within::touches)
                .map(Stretch::length)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** All seconds of the run, including those without responses. */
    public synchronized List<Second> seconds() {
        return seconds.stream().map(Latencies::summary).toList();
    }

    /** The latencies of one second. */
    private static final class Latencies {
        private static final double HIGH = 0.99;
        private static final int ROOM = 64;

        private long[] nanos = new long[ROOM];
        private int count;

        void add(long latency) {
            if (count == nanos.length) {
                nanos = Arrays.copyOf(nanos, count * 2);
            }
            nanos[count++] = latency;
        }

        Second summary() {
            long[] sorted = Arrays.copyOf(nanos, count);
            Arrays.sort(sorted);
            return count == 0
                    ? new Second(0, Duration.ZERO, Duration.ZERO)
                    : new Second(
                            count, Duration.ofNanos(sorted[count / 2]), Duration.ofNanos(sorted[(int) (count * HIGH)]));
        }
    }
}

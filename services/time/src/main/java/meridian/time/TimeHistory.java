package meridian.time;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.server.Tasks;
import meridian.time.socket.StampClock;

/** The last day's offsets and bounds, for plots. */
final class TimeHistory implements AutoCloseable {
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final int MOST = (int) Duration.ofDays(1).dividedBy(STEP);

    private final TrueTime time;
    private final StampClock clocks;
    private final Deque<TimePoint> points = new ArrayDeque<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    TimeHistory(TrueTime time, StampClock clocks) {
        this.time = time;
        this.clocks = clocks;
    }

    void start() {
        Tasks.startService("time-history", this::run);
    }

    private void run() {
        try {
            do {
                poll();
            } while (!closed.await(STEP.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void poll() {
        Now now = time.now();
        StampClock.Reading reading = clocks.read();
        if (points.size() == MOST) {
            points.removeFirst();
        }
        OptionalLong bound = now.bound().stream().mapToLong(Duration::toNanos).findFirst();
        points.addLast(new TimePoint(
                TimeUnit.NANOSECONDS.toMillis(now.time()), time.unixNanosAt(reading.tick()) - reading.wall(), bound));
    }

    synchronized List<TimePoint> points() {
        return List.copyOf(points);
    }

    @Override
    public void close() {
        closed.countDown();
    }
}

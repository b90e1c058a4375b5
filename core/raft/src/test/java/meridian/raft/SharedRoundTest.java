package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** In simulated time. The result of a round is the time of its start. */
class SharedRoundTest {
    private static final Duration WAN = Duration.ofMillis(80);

    private final Queue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::time));
    private long now;
    private int started;

    private record Event(long time, Runnable work) {}

    @Test
    void nested_slow_rounds_take_about_one_round_trip_under_load() {
        SharedRound<Long> inner = rounds(WAN);
        SharedRound<Long> outer = new SharedRound<>(() -> now, this::after, inner::join);
        after(Duration.ofMillis(3).toNanos(), inner::join);

        assertThat(load(outer))
                .allSatisfy(
                        latency -> assertThat(latency).isBetween(WAN, WAN.plus(SharedRound.SPACING.multipliedBy(2))));
        assertThat(started).isBetween(100, 102);
    }

    @Test
    void fast_rounds_run_one_at_a_time() {
        assertThat(load(rounds(Duration.ofMillis(2))))
                .allSatisfy(latency -> assertThat(latency).isLessThanOrEqualTo(Duration.ofMillis(4)));
        assertThat(started).isEqualTo(501);
    }

    @Test
    void callers_beyond_the_limit_share_one_round() {
        load(rounds(Duration.ofSeconds(5)));
        assertThat(started).isEqualTo(SharedRound.IN_FLIGHT_MAX + 1);
    }

    @Test
    void a_waiting_round_starts_without_another_caller() {
        SharedRound<Long> rounds = rounds(WAN);
        rounds.join();
        CompletableFuture<Long> second = rounds.join();
        run();
        assertThat(second).isCompletedWithValue(SharedRound.SPACING.toNanos());
    }

    private SharedRound<Long> rounds(Duration roundTrip) {
        return new SharedRound<>(() -> now, this::after, () -> {
            started++;
            long start = now;
            CompletableFuture<Long> result = new CompletableFuture<>();
            after(roundTrip.toNanos(), () -> result.complete(start));
            return result;
        });
    }

    /** The latencies of 10,000 callers within one second. */
    private List<Duration> load(SharedRound<Long> rounds) {
        List<CompletableFuture<Duration>> latencies = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            long arrival = i * 100_000L;
            after(
                    arrival,
                    () -> latencies.add(rounds.join().thenApply(start -> {
                        assertThat(start).isGreaterThanOrEqualTo(arrival);
                        return Duration.ofNanos(now - arrival);
                    })));
        }
        run();
        return latencies.stream().map(CompletableFuture::resultNow).toList();
    }

    private void after(long nanos, Runnable work) {
        events.add(new Event(now + nanos, work));
    }

    private void run() {
        for (Event event = events.poll(); event != null; event = events.poll()) {
            now = event.time;
            event.work.run();
        }
    }
}

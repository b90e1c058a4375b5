package meridian.edge.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Rate;
import meridian.base.RateLimiter;
import meridian.testkit.Gen;
import meridian.testkit.Property;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private static final long MILLI = Duration.ofMillis(1).toNanos();

    /** @param pause since the previous arrival, in milliseconds */
    private record Arrival(long client, long pause) {}

    private record Case(Rate rate, List<Arrival> arrivals) {}

    private static final Gen<Rate> RATES = (randomness, _) ->
            new Rate((int) randomness.between(1, 200), Duration.ofSeconds(1), (int) randomness.between(1, 10));

    /** Often in bursts, and from more clients than there are slots. */
    private static final Gen<List<Arrival>> ARRIVALS = (randomness, size) -> {
        List<Arrival> arrivals = new ArrayList<>();
        for (int i = 0; i < size * 20; i++) {
            long pause = randomness.chance(0.8) ? 0 : randomness.between(0, 60);
            arrivals.add(new Arrival(randomness.between(1, 1 + size), pause));
        }
        return arrivals;
    };

    @Test
    void no_client_exceeds_rate_and_burst_however_many_clients_there_are() {
        Property.forAll(RATES.with(ARRIVALS, Case::new), it -> {
            RateLimiter quota = new RateLimiter(it.rate, 16, -5, 7);
            Map<Long, List<Long>> passed = new HashMap<>();
            long now = 0;
            for (Arrival arrival : it.arrivals) {
                now += arrival.pause * MILLI;
                if (quota.take(arrival.client, now) == 0) {
                    passed.computeIfAbsent(arrival.client, _ -> new ArrayList<>())
                            .add(now);
                }
            }
            passed.values().forEach(times -> assertWithin(it.rate, times));
        });
    }

    /** In each span between two requests that passed. */
    private static void assertWithin(Rate rate, List<Long> times) {
        for (int first = 0; first < times.size(); first++) {
            for (int last = first; last < times.size(); last++) {
                double seconds = (times.get(last) - times.get(first)) / 1e9;
                assertThat((double) last - first + 1).isLessThanOrEqualTo(rate.count() * seconds + rate.burst() + 1e-6);
            }
        }
    }

    @Test
    void a_retry_after_the_reported_delay_is_allowed() {
        RateLimiter quota = new RateLimiter(Rate.parse("10/m").withBurst(2), 1_000, 0, 7);
        assertThat(quota.take(1, 0)).isZero();
        assertThat(quota.take(1, 0)).isZero();
        long wait = quota.take(1, 0);
        assertThat(wait).isEqualTo(Duration.ofSeconds(6).toNanos());
        assertThat(quota.take(1, wait - 1)).isEqualTo(1);
        assertThat(quota.take(1, wait)).isZero();
    }

    @Test
    void a_refunded_request_can_be_used_again() {
        RateLimiter quota = new RateLimiter(Rate.parse("1/h"), 1_000, 0, 7);
        assertThat(quota.take(1, 0)).isZero();
        quota.release(2);
        assertThat(quota.take(1, 0)).isPositive();
        quota.release(1);
        assertThat(quota.take(1, 0)).isZero();
    }

    @Test
    void a_limited_client_stays_limited_when_many_others_arrive() {
        RateLimiter quota = new RateLimiter(Rate.parse("10/h"), 1_000, 0, 7);
        while (quota.take(-1, 0) == 0) {}
        for (long other = 0; other < 100_000; other++) {
            quota.take(other, 0);
        }
        assertThat(quota.take(-1, 0)).isPositive();
    }

    @Test
    void clients_do_not_affect_each_other_while_slots_are_free() {
        RateLimiter quota = new RateLimiter(Rate.parse("1/h"), 10_000, 0, 7);
        for (long client = 1; client <= 2_000; client++) {
            assertThat(quota.take(client, 0)).isZero();
        }
        for (long client = 1; client <= 2_000; client++) {
            assertThat(quota.take(client, 0)).isPositive();
        }
    }

    @Test
    void all_loops_together_get_no_more_than_one() {
        RateLimiter quota = new RateLimiter(Rate.parse("1000/h"), 1, 0, 7);
        AtomicInteger passed = new AtomicInteger();
        try (ExecutorService loops = Executors.newFixedThreadPool(4)) {
            for (int loop = 0; loop < 4; loop++) {
                loops.execute(() -> {
                    for (int i = 0; i < 1_000; i++) {
                        passed.addAndGet(quota.take(0, 0) == 0 ? 1 : 0);
                    }
                });
            }
        }
        assertThat(passed).hasValue(1_000);
    }
}

package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import meridian.testkit.SimulatedTicker;
import org.junit.jupiter.api.Test;

class ConcurrencyLimitTest {
    private static final int CAPACITY = 50;
    private static final double FASTEST_MILLIS = 10;

    private final SimulatedTicker ticker = new SimulatedTicker();
    private final ConcurrencyLimit limit =
            new ConcurrencyLimit(new ConcurrencyConfig(10, 1000, Duration.ofMillis(200), 1.5), ticker);

    /** An origin that works on so many requests at once; more of them only wait. */
    private static Duration latency(int active) {
        return Duration.ofNanos((long) (FASTEST_MILLIS * 1e6 * Math.max(1, (double) active / CAPACITY)));
    }

    private void run(Duration time, int demand) {
        Duration step = Duration.ofMillis(10);
        for (Duration passed = Duration.ZERO; passed.compareTo(time) < 0; passed = passed.plus(step)) {
            ticker.advance(step);
            int active = Math.min(demand, limit.current());
            for (int i = 0; i < 5; i++) {
                limit.responded(ticker.nanos(), latency(active).toNanos(), active);
            }
        }
    }

    @Test
    void under_too_much_demand_it_falls_to_what_the_origin_can_do() {
        run(Duration.ofSeconds(2), 20);
        assertThat(limit.current()).isEqualTo(1000);
        run(Duration.ofSeconds(20), 5000);
        assertThat(limit.current()).isBetween(CAPACITY, 3 * CAPACITY);
    }

    @Test
    void queueing_time_never_becomes_the_minimum_latency() {
        run(Duration.ofMinutes(20), 5000);
        assertThat(limit.current()).isBetween(CAPACITY / 2, 4 * CAPACITY);
    }

    @Test
    void it_rises_again_when_the_origin_gets_better() {
        for (int i = 0; i < 1_000; i++) {
            ticker.advance(Duration.ofMillis(10));
            limit.responded(
                    ticker.nanos(), Duration.ofMillis(i < 100 ? 10 : 500).toNanos(), limit.current());
        }
        int low = limit.current();
        assertThat(low).isLessThan(100);
        run(Duration.ofSeconds(30), 1);
        assertThat(limit.current()).as("the load needs no higher limit").isLessThanOrEqualTo(low);
        run(Duration.ofSeconds(30), CAPACITY);
        assertThat(limit.current()).isGreaterThanOrEqualTo(CAPACITY);
    }

    @Test
    void a_service_refuses_what_exceeds_it() {
        Services services = new Services();
        Service service = services.service(
                "{endpoints: '127.0.0.1:1', concurrency: {limit-min: 2, limit-max: 2}, breaker: {requests-max: 9}}");
        Services.attempt(service);
        Services.attempt(service);
        assertThat(Services.refusal(service)).contains("503", "concurrency limit");
        assertThat(service.status().limit()).isEqualTo(2);
    }
}

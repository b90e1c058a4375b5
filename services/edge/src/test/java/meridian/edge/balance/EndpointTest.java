package meridian.edge.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EndpointTest {
    private static final long SECOND = 1_000_000_000;
    private static final long MILLISECOND = 1_000_000;

    private final Endpoint endpoint = new Endpoint(EndpointInfo.parse("10.0.0.1:80"), Duration.ofSeconds(10));

    @Test
    void statistics_decay_without_requests() {
        respond(SECOND, 20 * MILLISECOND, false);
        assertThat(endpoint.latencyNanos(SECOND)).isCloseTo(20e6, within(1e3));
        assertThat(endpoint.latencyNanos(11 * SECOND)).isCloseTo(20e6 / Math.E, within(1e5));
    }

    @Test
    void slow_responses_count_sooner_than_fast_ones() {
        respond(SECOND, 20 * MILLISECOND, false);
        respond(SECOND, 200 * MILLISECOND, false);
        assertThat(endpoint.latencyNanos(SECOND)).isCloseTo(65e6, within(1e3));
        respond(SECOND, 20 * MILLISECOND, false);
        assertThat(endpoint.latencyNanos(SECOND)).isCloseTo(62.75e6, within(1e3));
    }

    @Test
    void failing_quickly_does_not_make_it_fast() {
        respond(SECOND, MILLISECOND / 10, true);
        assertThat(endpoint.latencyNanos(SECOND)).isZero();
        respond(SECOND, 20 * MILLISECOND, false);
        IntStream.range(0, 100).forEach(_ -> respond(2 * SECOND, MILLISECOND / 10, true));
        assertThat(endpoint.latencyNanos(SECOND)).isCloseTo(20e6, within(1e3));
        assertThat(endpoint.errorRate(2 * SECOND)).isGreaterThan(0.9);
    }

    @Test
    void no_request_is_lost_between_event_loops() {
        try (var loops = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int loop = 0; loop < 4; loop++) {
                loops.execute(() -> IntStream.range(0, 100_000).forEach(i -> {
                    endpoint.began();
                    endpoint.ended(i * MILLISECOND, MILLISECOND, false);
                }));
            }
        }
        assertThat(endpoint.inFlight()).isZero();
        assertThat(endpoint.latencyNanos(100_000 * MILLISECOND)).isCloseTo(1e6, within(1e4));
    }

    private void respond(long now, long latencyNanos, boolean failed) {
        endpoint.began();
        endpoint.ended(now, latencyNanos, failed);
    }

    @Test
    void an_invalid_configuration_suggests_a_fix() {
        assertThat(Crowd.read("{}").by()).isEqualTo(Algorithm.ADAPTIVE);
        assertThatThrownBy(() -> Crowd.read("{by: maglev, load-factor: 0.9}")).hasMessageContaining("more than 1");
    }
}

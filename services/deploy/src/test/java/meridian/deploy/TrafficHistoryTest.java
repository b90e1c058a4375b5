package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import meridian.base.Address;
import meridian.component.GatewayLoad.Responses;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private final TrafficHistory history = new TrafficHistory();

    private void record(long seconds, String service, int port, long total) {
        history.record(
                1000 * seconds,
                Set.of("shop", "shopping"),
                Map.of(service, Map.of(new Address("localhost", port), new Responses(total, 0, 0))));
    }

    @Test
    void it_counts_across_a_restart_and_a_release_and_forgets_after_an_hour() {
        record(10, "shop-web", 1, 5);
        record(20, "shop-web", 1, 8);
        record(30, "shop-web", 1, 2);
        record(40, "shop-web", 2, 4);
        record(50, "shopping-web", 3, 9);
        assertThat(history.of("shop"))
                .extracting(point -> point.responses().count())
                .containsExactly(5L, 3L, 2L, 4L);

        record(3635, "shopping-web", 3, 9);
        assertThat(history.of("shop")).extracting(TrafficHistory.Point::millis).containsExactly(40_000L);
    }
}

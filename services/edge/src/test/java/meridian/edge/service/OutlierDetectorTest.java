package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OutlierDetectorTest {
    private static final Duration FAST = Duration.ofMillis(2);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final Services services = new Services();
    private final Service service = services.service("""
            endpoints: ['127.0.0.1:1', '127.0.0.1:2', '127.0.0.1:3']
            balance: {by: round-robin}
            outliers: {time: 30s, time-max: 50s, unanswered-max: 3, share-max: 34}
            """);

    @Test
    void an_unresponsive_endpoint_is_ejected_temporarily() {
        services.query(service, 1, 2, FAST, 503);
        service.maintain();
        assertThat(Services.ports(service)).containsExactly(1, 2, 3);
        services.query(service, 1, 1, FAST, 503);
        service.maintain();
        assertThat(Services.ports(service)).containsExactly(2, 3);
        services.ticker.advance(Duration.ofSeconds(30));
        service.maintain();
        assertThat(Services.ports(service)).containsExactly(1, 2, 3);
    }

    @Test
    void a_success_resets_the_consecutive_failures() {
        for (int i = 0; i < 5; i++) {
            services.query(service, 1, 2, FAST, 503);
            services.query(service, 1, 1, FAST, 200);
        }
        service.maintain();
        assertThat(Services.ports(service)).containsExactly(1, 2, 3);
    }

    @Test
    void repeated_ejections_get_longer() {
        assertThat(ejectedFor()).isEqualTo(Duration.ofSeconds(30));
        services.ticker.advance(Duration.ofSeconds(30));
        service.maintain();
        assertThat(ejectedFor()).isEqualTo(Duration.ofSeconds(50));
    }

    private Duration ejectedFor() {
        services.query(service, 1, 3, FAST, 502);
        service.maintain();
        return service.status().endpoints().getFirst().ejectedFor().orElseThrow();
    }

    @Test
    void no_more_than_the_maximum_share_is_ejected() {
        services.query(service, 1, 3, FAST, 503);
        services.query(service, 2, 3, FAST, 503);
        services.query(service, 3, 3, FAST, 503);
        service.maintain();
        assertThat(service.status().endpoints())
                .extracting(ServiceStatus.EndpointStatus::ejectedFor)
                .filteredOn(Optional::isPresent)
                .hasSize(1);
    }

    @Test
    void the_only_endpoint_is_never_ejected() {
        Service alone = services.service("{endpoints: '127.0.0.1:1', outliers: {share-max: 100}}");
        services.query(alone, 1, 100, FAST, 503);
        alone.maintain();
        assertThat(Services.ports(alone)).containsExactly(1);
    }

    @Test
    void an_endpoint_with_more_failures_than_the_others_is_ejected() {
        queryAll(FAST, 200);
        services.query(service, 1, 25, FAST, 500);
        compare();
        assertThat(Services.ports(service)).containsExactly(2, 3);
    }

    @Test
    void when_all_fail_the_endpoints_are_not_to_blame() {
        queryAll(FAST, 500);
        compare();
        assertThat(Services.ports(service)).containsExactly(1, 2, 3);
    }

    @Test
    void an_endpoint_far_slower_than_the_others_is_ejected() {
        queryAll(FAST, 200);
        services.query(service, 3, 100, Duration.ofMillis(20), 200);
        compare();
        assertThat(Services.ports(service)).containsExactly(1, 2);
    }

    @Test
    void fast_failures_do_not_make_the_others_look_slow() {
        services.query(service, 1, 25, Duration.ofMillis(50), 200);
        services.query(service, 2, 25, Duration.ofNanos(10_000), 500);
        services.query(service, 3, 25, Duration.ofNanos(10_000), 500);
        compare();
        assertThat(Services.ports(service)).contains(1).hasSize(2);
    }

    @Test
    void too_few_requests_are_not_evaluated() {
        services.query(service, 1, 2, Duration.ofSeconds(1), 500);
        services.query(service, 2, 25, FAST, 200);
        services.query(service, 3, 25, FAST, 200);
        compare();
        assertThat(Services.ports(service)).containsExactly(1, 2, 3);
    }

    private void queryAll(Duration latency, int status) {
        for (int port = 1; port <= 3; port++) {
            services.query(service, port, 20, latency, status);
        }
    }

    private void compare() {
        services.ticker.advance(INTERVAL);
        service.maintain();
    }
}

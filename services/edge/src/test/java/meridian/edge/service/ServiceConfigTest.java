package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServiceConfigTest {
    @Test
    void one_endpoint_is_enough() {
        ServiceConfig config = Services.config("endpoints: 127.0.0.1:80");
        assertThat(config.endpoints()).hasSize(1);
        assertThat(config.protocol()).isEqualTo(Protocol.HTTP1);
        assertThat(config.retries().statuses()).containsExactly(502, 503, 504);
        assertThat(config.health()).isEmpty();
        assertThat(config.concurrency()).isEmpty();
    }

    @Test
    void a_group_of_checks_is_read_with_its_defaults() {
        HealthConfig health = Services.config("{endpoints: 'a:1', health: {path: /up, statuses: [200, 429]}}")
                .health()
                .orElseThrow();
        assertThat(health.interval()).isEqualTo(Duration.ofSeconds(5));
        assertThat(List.of(200, 204, 429)).filteredOn(health::accepts).containsExactly(200, 429);
    }

    @Test
    void addresses_from_dns_are_certified_by_their_name() {
        assertThat(Services.config("{discover: {name: 'api.example.org:443'}, tls: {}}")
                        .certifiedName())
                .isEqualTo(Optional.of("api.example.org"));
        assertThat(Services.config("{endpoints: 'a:1', tls: {name: b}}").certifiedName())
                .isEqualTo(Optional.of("b"));
        assertThat(Services.config("{endpoints: 'a:1', tls: {}}").certifiedName())
                .isEmpty();
    }

    @Test
    void conflicting_settings_are_reported() {
        assertThatThrownBy(() -> Services.config("""
                        tls: {key: k.pem}
                        discover: {name: api}
                        outliers: {time: 1h}
                        hash: header
                        priority: {low: 95}
                        health: {path: up}
                        concurrency: {limit-min: 5000}
                        """))
                .hasMessageContainingAll(
                        "line 1: tls: certificate and key go together",
                        "line 2: discover: 'api' is not an address",
                        "line 3: outliers: time 3600000ms exceeds time-max 300000ms",
                        "line 4: hash: 'header' is not client, host, path, header NAME or cookie NAME",
                        "line 5: priority: low 95 exceeds normal 90",
                        "line 6: health: path 'up' does not begin with a slash",
                        "line 7: concurrency: limit-min 5000 exceeds limit-max 1000");
    }
}

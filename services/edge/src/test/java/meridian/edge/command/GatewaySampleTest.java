package meridian.edge.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.time.Duration;
import java.util.List;
import meridian.server.Json;
import org.junit.jupiter.api.Test;

class GatewaySampleTest {
    private static final String BEFORE = """
            {"underWay": 0, "draining": false,
             "routes": [{"route": "/api/*", "requests": 100, "errors": 10, "times": [[0.001, 100], [0.002, 100]]}],
             "endpoints": [{"service": "api", "endpoint": "10.0.0.1:80", "requests": 100, "errors": 0, "times": []}],
             "services": [{"service": "api", "endpoints": [
                {"endpoint": "10.0.0.1:80", "healthy": true, "drained": false, "ejectedSeconds": 0, "inFlight": 0}]}]}
            """;
    private static final String NOW = """
            {"underWay": 3, "draining": false,
             "routes": [{"route": "/api/*", "requests": 120, "errors": 14, "times": [[0.001, 100], [0.002, 120]]},
                        {"route": "", "requests": 1, "errors": 0, "times": [[0.001, 1], [0.002, 1]]}],
             "endpoints": [{"service": "api", "endpoint": "10.0.0.1:80", "requests": 100, "errors": 0, "times": []},
                           {"service": "api", "endpoint": "10.0.0.1:80", "requests": 7, "errors": 7,
                            "times": [[0.001, 0], [0.002, 7]]}],
             "services": [{"service": "api", "endpoints": [
                {"endpoint": "10.0.0.1:80", "healthy": true, "drained": false, "ejectedSeconds": 4.2, "inFlight": 3},
                {"endpoint": "10.0.0.2:80", "healthy": false, "drained": false, "ejectedSeconds": 0, "inFlight": 0},
                {"endpoint": "10.0.0.3:80", "healthy": true, "drained": true, "ejectedSeconds": 0, "inFlight": 0}]}]}
            """;

    @Test
    void routes_show_the_traffic_since_the_last_sample() {
        assertThat(poll(NOW, 2).routeRows(poll(BEFORE, 0)))
                .containsExactly(
                        List.of("ROUTE", "REQUESTS/S", "ERRORS/S", "P50", "P99"),
                        List.of("(none)", "0.5", "0.0", "500 µs", "990 µs"),
                        List.of("/api/*", "10.0", "2.0", "1.50 ms", "1.99 ms"));
    }

    @Test
    void endpoints_show_their_status_and_keep_their_counters_when_they_return() {
        assertThat(poll(NOW, 2).endpointRows(poll(BEFORE, 0)).subList(1, 4))
                .containsExactly(
                        List.of("api", "10.0.0.1:80", "3.5", "3.5", "1.50 ms", "1.99 ms", "3", "ejected for 5 s"),
                        List.of("api", "10.0.0.2:80", "0.0", "0.0", "-", "-", "0", "unhealthy"),
                        List.of("api", "10.0.0.3:80", "0.0", "0.0", "-", "-", "0", "drained"));
    }

    @Test
    void a_restarted_gateway_is_treated_as_a_counter_reset() {
        assertThat(poll(BEFORE, 2).routeRows(poll(NOW, 0)).getLast())
                .isEqualTo(List.of("/api/*", "50.0", "5.0", "500 µs", "990 µs"));
    }

    @Test
    void json_output_has_numbers() {
        var json = poll(NOW, 2).json(poll(BEFORE, 0));
        assertThat(json.at("/routes/1/requestsPerSecond").asDouble()).isEqualTo(10);
        assertThat(json.at("/routes/1/p50Seconds").asDouble()).isEqualTo(0.0015);
        assertThat(json.at("/endpoints/0/inFlight").asLong()).isEqualTo(3);
    }

    private static GatewaySample poll(String status, int seconds) {
        try {
            return GatewaySample.of(
                    Json.read(status), Duration.ofSeconds(seconds).toNanos());
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }
}

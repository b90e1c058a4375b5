package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("node")
class AdminTest {
    private HttpServer one;
    private HttpServer two;
    private RunningGateway gateway;

    @BeforeEach
    void start() throws IOException {
        one = RunningGateway.origin("one");
        two = RunningGateway.origin("two");
        gateway = new RunningGateway(Path.of(""), """
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["%s", "%s"], balance: {by: round-robin, slow-start: 0s}}}
                routes: [{service: api, name: "a \\"route\\""}]
                """.formatted(address(one), address(two)));
    }

    @AfterEach
    void stop() {
        gateway.close();
        one.stop(0);
        two.stop(0);
    }

    private static String address(HttpServer origin) {
        return "127.0.0.1:" + origin.getAddress().getPort();
    }

    private Set<String> whoAnswers() throws IOException, InterruptedException {
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < 10; i++) {
            names.add(gateway.get("/").body());
        }
        return names;
    }

    @Test
    void an_endpoint_can_be_drained_and_readmitted() throws Exception {
        assertThat(whoAnswers()).containsExactly("one", "two");
        assertThat(gateway.steer("/services/api/" + address(one) + "/drain").statusCode())
                .isEqualTo(200);
        assertThat(whoAnswers()).containsExactly("two");
        gateway.steer("/services/api/" + address(one) + "/admit");
        assertThat(whoAnswers()).containsExactly("one", "two");
    }

    @Test
    void an_endpoint_can_be_ejected_temporarily() throws Exception {
        gateway.steer("/services/api/" + address(two) + "/eject?1h");
        assertThat(whoAnswers()).containsExactly("one");
        JsonNode status = new ObjectMapper().readTree(gateway.poll("/status").body());
        assertThat(status.at("/services/0/endpoints/1/ejectedSeconds").asDouble())
                .isBetween(3_000.0, 3_600.0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/services/web/127.0.0.1:1/drain | 404 | no service web; there are [api]",
                "/services/api/127.0.0.1:1/drain | 400 | api has no endpoint 127.0.0.1:1",
                "/services/api/ONE/eject?soon    | 400 | is not valid here, write it as in eject?30s",
                "/services/api/ONE/weigh?heavy   | 400 | is not valid here, write it as in weigh?5",
                "/services/api/ONE/kill          | 404 | /services/NAME/HOST:PORT/drain",
                "/elsewhere                      | 404 | GET /health",
            })
    void an_invalid_command_returns_its_error(String path, int status, String reported) throws Exception {
        HttpResponse<String> response = gateway.steer(path.replace("ONE", address(one)));
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains(reported);
    }

    @Test
    void metrics_cover_routes_and_endpoints() throws Exception {
        for (int i = 0; i < 4; i++) {
            gateway.get("/lost");
        }
        String route = "route=\"a \\\"route\\\"\"";
        assertThat(gateway.poll("/metrics").body().lines())
                .contains(
                        "# TYPE meridian_edge_request_seconds histogram",
                        "meridian_edge_requests_total{answer=\"4xx\"," + route + "} 4.0",
                        "meridian_edge_requests_total{answer=\"2xx\"," + route + "} 0.0",
                        "meridian_edge_request_seconds_bucket{" + route + ",le=\"+Inf\"} 4",
                        "meridian_edge_request_seconds_count{" + route + "} 4",
                        "meridian_edge_bytes_total{direction=\"out\"," + route + "} 12.0",
                        "meridian_edge_endpoint_requests_total{answer=\"4xx\",endpoint=\"" + address(two)
                                + "\",service=\"api\"} 2.0");
    }

    /** Two series with the same labels are an error to Prometheus. */
    @Test
    void counters_continue_when_an_endpoint_returns() throws Exception {
        for (HttpServer origin : List.of(one, two, one)) {
            gateway.apply(Path.of(""), """
                    listeners: {web: {address: "127.0.0.1:0"}}
                    services: {api: {endpoints: ["%s"]}}
                    routes: [{service: api}]
                    """.formatted(address(origin)));
            gateway.get("/");
        }
        String counter = "meridian_edge_endpoint_requests_total{answer=\"2xx\",endpoint=\"" + address(one)
                + "\",service=\"api\"}";
        assertThat(gateway.poll("/metrics").body().lines().filter(line -> line.startsWith(counter)))
                .containsExactly(counter + " 2.0");
    }

    @Test
    void a_configured_token_is_required_for_changes() throws Exception {
        String token = "0123456789abcdef";
        gateway.apply(Path.of(""), """
            listeners: {web: {address: "127.0.0.1:0"}}
            routes: [{answer: {text: up}}]
            admin-token: %s
            """.formatted(token));

        assertThat(gateway.steer("/drain").statusCode()).isEqualTo(401);
        assertThat(gateway.poll("/health").statusCode()).isEqualTo(200);
        assertThat(gateway.steer("/drain", token).statusCode()).isEqualTo(200);
    }

    @Test
    void draining_is_visible_to_load_balancers_in_front() throws Exception {
        assertThat(gateway.poll("/health").statusCode()).isEqualTo(200);
        gateway.steer("/drain");
        assertThat(gateway.poll("/health").statusCode()).isEqualTo(503);
    }
}

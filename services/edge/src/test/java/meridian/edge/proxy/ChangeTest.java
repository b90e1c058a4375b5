package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Environment;
import meridian.edge.Gateway;
import meridian.edge.GatewayConfig;
import meridian.edge.GatewayContext;
import meridian.edge.balance.EndpointInfo;
import meridian.edge.service.Discovery;
import meridian.edge.service.EndpointResolver;
import meridian.server.Metrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reconfiguration of a running gateway. */
@Tag("node")
class ChangeTest {
    private static final String WEB = "web: {address: \"127.0.0.1:0\"}";

    /** From passlib's documentation: of "password". */
    private static final String HASH =
            "$pbkdf2-sha256$6400$.6UI/S.nXIk8jcbdHx3Fhg$98jZicV16ODfEsEZeYPGHU3kbrUrvUEXOPimVSQDD44";

    private final HttpClient client = HttpClient.newHttpClient();
    private Origin first;
    private Origin second;
    private Gateway gateway;

    @BeforeEach
    void start() throws IOException {
        first = new Origin(exchange -> Origin.send(exchange, 200, "first"));
        second = new Origin(exchange -> Origin.send(exchange, 200, "second"));
        gateway = Gateways.of(yaml(WEB, first));
    }

    @AfterEach
    void stop() {
        client.close();
        gateway.close();
        first.close();
        second.close();
    }

    private static String yaml(String listeners, Origin origin) {
        return """
                listeners: {%s}
                services: {api: {endpoints: ["%s"]}}
                routes: [{service: api}]
                """.formatted(listeners, origin.address());
    }

    private String query() throws IOException, InterruptedException {
        return send(request()).body();
    }

    private HttpRequest.Builder request() {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + gateway.address("web").getPort()));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private int logIn(String name) throws IOException, InterruptedException {
        String credentials = Base64.getEncoder().encodeToString((name + ":password").getBytes(StandardCharsets.UTF_8));
        return send(request().header("Authorization", "Basic " + credentials)).statusCode();
    }

    @Test
    void a_change_applies_to_the_next_request() throws Exception {
        assertThat(query()).isEqualTo("first");
        gateway.apply(Gateways.config(yaml(WEB, second)));
        assertThat(query()).isEqualTo("second");
    }

    @Test
    void a_partly_failing_change_changes_nothing() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            GatewayConfig half =
                    Gateways.config(yaml("other: {address: \"127.0.0.1:%d\"}".formatted(taken.getLocalPort()), second));
            assertThatThrownBy(() -> gateway.apply(half)).hasMessageContaining("choose another address");
        }
        assertThat(query()).isEqualTo("first");
    }

    @Test
    void a_listener_may_move_to_all_addresses_of_its_port() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        gateway.apply(Gateways.config(yaml("web: {address: \"127.0.0.1:%d\"}".formatted(port), first)));
        assertThat(query()).isEqualTo("first");
        gateway.apply(Gateways.config(yaml("web: {address: \"0.0.0.0:%d\"}".formatted(port), second)));
        assertThat(query()).isEqualTo("second");
    }

    @Test
    void the_first_request_to_a_new_service_finds_its_endpoints() throws Exception {
        EndpointResolver slow = (_, listener) -> {
            Thread.startVirtualThread(() -> {
                Pause.of(Duration.ofMillis(200));
                listener.accept(List.of(EndpointInfo.parse(second.address())));
            });
            return () -> {};
        };
        gateway.close();
        Environment ports = Environment.ofMachine();
        gateway = Gateway.start(
                Gateways.config(yaml(WEB, first)),
                new GatewayContext(
                        ports,
                        Map.of(Discovery.By.STORE, slow),
                        new Metrics(ports.ticker()),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
        gateway.apply(Gateways.config("""
                listeners: {%s}
                services: {found: {discover: {by: store, name: found}}}
                routes: [{service: found}]
                """.formatted(WEB)));
        assertThat(query()).isEqualTo("second");
    }

    /** Resources of the active configuration must not be closed with the failed one. */
    @Test
    void an_uncached_user_can_log_in_after_a_failed_change(@TempDir Path folder) throws Exception {
        Path users = Files.writeString(folder.resolve("users"), "ann:%1$s\nbob:%1$s\n".formatted(HASH));
        String guard = "guard: {realm: %s, basic: {users: \"" + users + "\"}}\n";
        gateway.apply(Gateways.config(yaml(WEB, first) + guard.formatted("old")));
        assertThat(logIn("ann")).isEqualTo(200);
        Files.writeString(users, "nonsense");
        GatewayConfig changed = Gateways.config(yaml(WEB, second) + guard.formatted("new"));
        assertThatThrownBy(() -> gateway.apply(changed)).hasMessageContaining("users");
        assertThat(logIn("bob")).isEqualTo(200);
    }

    @Test
    void rate_limit_state_survives_a_change() throws Exception {
        String guard = "guard: {rate: [{limit: 1/h}]}\n";
        gateway.apply(Gateways.config(yaml(WEB, first) + guard));
        assertThat(send(request()).statusCode()).isEqualTo(200);
        gateway.apply(Gateways.config(yaml(WEB, second) + guard));
        assertThat(send(request()).statusCode()).isEqualTo(429);
    }
}

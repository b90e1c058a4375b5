package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("node")
@Tag("smoke")
class ProxyTest {
    @ParameterizedTest
    @EnumSource(HttpClient.Version.class)
    void a_request_is_proxied_to_its_service(HttpClient.Version version) throws Exception {
        try (Origin origin = new Origin(exchange ->
                        Origin.send(exchange, 200, exchange.getRequestMethod() + " " + exchange.getRequestURI()));
                Gateway gateway = Gateways.to(origin.address());
                HttpClient client = HttpClient.newBuilder().version(version).build()) {
            for (int i = 0; i < 10; i++) {
                HttpResponse<String> response = client.send(get(gateway, "/a?b=" + i), BodyHandlers.ofString());
                assertThat(response.statusCode()).isEqualTo(200);
                assertThat(response.body()).isEqualTo("GET /a?b=" + i);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(HttpClient.Version.class)
    void large_bodies_go_both_ways(HttpClient.Version version) throws Exception {
        byte[] body = "0123456789".repeat(500_000).getBytes(StandardCharsets.UTF_8);
        try (Origin origin = new Origin(exchange -> {
                    byte[] read = exchange.getRequestBody().readAllBytes();
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(read);
                });
                Gateway gateway = Gateways.to(origin.address());
                HttpClient client = HttpClient.newBuilder().version(version).build()) {
            HttpRequest request = HttpRequest.newBuilder(uri(gateway, "/"))
                    .POST(BodyPublishers.ofByteArray(body))
                    .build();
            assertThat(client.send(request, BodyHandlers.ofByteArray()).body()).isEqualTo(body);
            assertThat(client.send(request, BodyHandlers.ofByteArray()).body()).isEqualTo(body);
        }
    }

    @Test
    void an_unreachable_origin_is_reported() throws Exception {
        Origin origin = new Origin(_ -> {});
        origin.close();
        try (Gateway gateway = Gateways.to(origin.address());
                HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(get(gateway, "/"), BodyHandlers.ofString());
            assertThat(response.statusCode()).isEqualTo(502);
            assertThat(response.body()).contains("The service api did not answer", origin.address());
        }
    }

    private static HttpRequest get(Gateway gateway, String path) {
        return HttpRequest.newBuilder(uri(gateway, path)).build();
    }

    private static URI uri(Gateway gateway, String path) {
        return URI.create("http://127.0.0.1:" + gateway.address("web").getPort() + path);
    }
}

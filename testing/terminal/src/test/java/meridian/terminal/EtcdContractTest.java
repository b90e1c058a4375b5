package meridian.terminal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.etcd.EtcdComponent;
import org.junit.jupiter.api.Test;

/** It cannot be in {@code services/etcd}, because the contract needs the command line, which depends on that module. */
class EtcdContractTest extends ComponentContract {
    private static final Pattern VALUE = Pattern.compile("\"value\":\"([^\"]*)\"");

    @Override
    protected Component<?> component() {
        return new EtcdComponent();
    }

    @Override
    protected Optional<Restricted> restricted() {
        return Optional.of(new Restricted("spaces/orders", "spaces: {orders: {}}"));
    }

    @Override
    protected void writeRestricted(int node, String value) {
        commands().done("kv put --space orders key " + value + " --endpoints 127.0.0.1:" + port(node));
    }

    @Override
    protected String storingComponent() {
        return "spaces";
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite authenticated");
    }

    @Override
    protected String revocationError() {
        return "invalid auth token";
    }

    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8(
                        "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n7ffffff0\r\n")
                .array();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(Bytes.utf8(text).array());
    }

    @Override
    protected Client connect(int port, Optional<String> token) {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return new Client() {
            private String post(String method, String json) {
                HttpRequest.Builder request = HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + port + "/v3/kv/" + method))
                        .POST(HttpRequest.BodyPublishers.ofString(json));
                token.ifPresent(secret -> request.header("Authorization", secret));
                HttpResponse<String> response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                        .join();
                if (response.statusCode() != 200) {
                    throw new IllegalStateException(response.body());
                }
                return response.body();
            }

            @Override
            public void write(String key, String value) {
                post("put", "{\"key\": \"%s\", \"value\": \"%s\"}".formatted(base64(key), base64(value)));
            }

            @Override
            public Optional<String> read(String key) {
                return VALUE.matcher(post("range", "{\"key\": \"%s\"}".formatted(base64(key))))
                        .results()
                        .findFirst()
                        .map(value -> Bytes.wrap(Base64.getDecoder().decode(value.group(1)))
                                .toUtf8());
            }

            @Override
            public void close() {
                http.close();
            }
        };
    }

    /** The store's replicas are the members, so the health of the cluster shows it. */
    @Test
    @Override
    protected void a_missing_replica_shows_as_degraded() {
        cluster().stop(2);
        try {
            commands().until("doctor", "n3");
            commands().fails("doctor");
        } finally {
            cluster().start();
        }
        awaitReplication();
        assertNothingIsLost(2);
    }

    /** Commands need this port, so the node does not start without it. */
    @Test
    @Override
    protected void a_taken_port_shows_as_failed_until_it_is_free() throws IOException {
        cluster().stop(2);
        try (ServerSocket _ = new ServerSocket(port(2), 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(cluster()::start).hasMessageContaining("client.listen");
        }
        cluster().start();
        awaitReplication();
        assertNothingIsLost(2);
    }
}

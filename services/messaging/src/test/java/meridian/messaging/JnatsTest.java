package meridian.messaging;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import io.nats.service.Discovery;
import io.nats.service.Service;
import io.nats.service.ServiceEndpoint;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("conformance")
@SuppressWarnings("try") // The client's close method can be interrupted.
class JnatsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @AutoClose
    private final Nodes nodes = new Nodes("", "eu", "eu", "eu");

    private String url(int node) {
        return "nats://127.0.0.1:" + nodes.port(node);
    }

    @Test
    void a_service_on_another_node_is_discovered_and_called() throws Exception {
        try (Connection server = Nats.connect(url(0));
                Connection client = Nats.connect(url(1))) {
            Service.builder()
                    .connection(server)
                    .name("prices")
                    .version("1.0.0")
                    .addServiceEndpoint(ServiceEndpoint.builder()
                            .endpointName("price")
                            .handler(request -> request.respond(
                                    server,
                                    "1.99 per "
                                            + Objects.requireNonNull(request.getHeaders())
                                                    .getFirst("Unit")))
                            .build())
                    .build()
                    .startService();
            server.flush(TIMEOUT);
            nodes.sync(1, 0);

            assertThat(client.request("price", new Headers().put("Unit", "kg"), new byte[0])
                            .get()
                            .getData())
                    .asString()
                    .isEqualTo("1.99 per kg");
            assertThat(new Discovery(client, TIMEOUT.toMillis(), 1)
                            .stats("prices")
                            .getFirst()
                            .getEndpointStatsList()
                            .getFirst()
                            .getNumRequests())
                    .isEqualTo(1);
        }
    }

    @Test
    void a_client_is_told_of_lame_duck_mode_and_reconnects_to_a_node_that_it_has_discovered() throws Exception {
        List<ConnectionListener.Events> events = new CopyOnWriteArrayList<>();
        try (Connection client = Nats.connect(Options.builder()
                .server(url(2))
                .connectionListener((_, event) -> events.add(event))
                .build())) {
            var subscription = client.subscribe("news");

            nodes.cluster.remove(2, () -> nodes.commands.done("member remove n3"));

            await(
                    true,
                    () -> events.containsAll(
                            List.of(ConnectionListener.Events.LAME_DUCK, ConnectionListener.Events.RESUBSCRIBED)));
            nodes.sync(0, 1);
            nodes.commands.done("message pub news hello");
            assertThat(subscription.nextMessage(TIMEOUT).getData()).asString().isEqualTo("hello");
        }
    }

    @Test
    void messages_of_any_size_pass_over_websocket() throws Exception {
        try (Connection client = Nats.connect("ws://127.0.0.1:" + (nodes.port(0) + 1))) {
            var subscription = client.subscribe("a");
            for (int size : List.of(0, 200, 70_000, 1_000_000)) {
                byte[] payload = new byte[size];
                new Random(size).nextBytes(payload);
                client.publish("a", payload.clone());
                assertThat(Arrays.equals(subscription.nextMessage(TIMEOUT).getData(), payload))
                        .isTrue();
            }
        }
    }

    @Test
    void jetstream_is_reported_as_not_enabled() throws Exception {
        try (Connection client = Nats.connect(url(0))) {
            assertThatThrownBy(() -> client.jetStreamManagement().getStreamNames())
                    .isInstanceOf(JetStreamApiException.class)
                    .hasMessageContaining("not enabled [10076]");
        }
    }
}

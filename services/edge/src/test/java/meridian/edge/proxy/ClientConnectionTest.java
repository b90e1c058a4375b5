package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reuse and lifetime of client connections. */
@Tag("node")
class ClientConnectionTest {
    private static final int ANSWER_BYTES = 50_000;

    private static Gateway gateway(String http, RawOrigin origin) {
        return Gateways.of("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["%s"]}}
                routes: [{service: api}]
                http: {%s}
                """.formatted(origin.address(), http));
    }

    @Test
    void after_the_last_response_no_request_is_served() throws Exception {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    for (String head = gateway.hearHead(); !head.isEmpty(); head = gateway.hearHead()) {
                        seen.add(head);
                        gateway.send("HTTP/1.1 200 OK\nContent-Length: 0\n\n");
                    }
                });
                Gateway gateway = gateway("body-max: 4", origin);
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("POST /long HTTP/1.1\nHost: a\nContent-Length: 10\n\n01234");
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 413 ").contains("connection: close");
            client.send("56789GET /hidden HTTP/1.1\nHost: a\n\n");
            assertThat(client.hearRest()).isEmpty();
            assertThat(seen).noneMatch(head -> head.contains("hidden"));
        }
    }

    @Test
    void a_silent_client_is_disconnected() throws Exception {
        try (RawOrigin origin = new RawOrigin(_ -> {});
                Gateway gateway = gateway("head-timeout: 300ms", origin);
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            assertThat(client.isOver()).isTrue();
        }
    }

    @Test
    void a_client_gets_no_more_responses_until_it_reads() throws Exception {
        int requests = 2_000;
        AtomicInteger served = new AtomicInteger();
        String response = "HTTP/1.1 200 OK\nContent-Length: " + ANSWER_BYTES + "\n\n" + "x".repeat(ANSWER_BYTES);
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    while (!gateway.hearHead().isEmpty()) {
                        served.incrementAndGet();
                        gateway.send(response);
                    }
                });
                Gateway gateway = gateway("", origin);
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            Thread requesting = Thread.startVirtualThread(() -> request(client, requests));
            assertThat(settled(served)).isPositive().isLessThan(requests / 2);
            for (int i = 0; i < requests; i++) {
                assertThat(client.hearMessage()).endsWith("x");
            }
            requesting.join();
        }
    }

    private static void request(Conversation client, int requests) {
        try {
            for (int i = 0; i < requests; i++) {
                client.send("GET / HTTP/1.1\nHost: a\n\n");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The number once it has stayed the same for a while. */
    private static int settled(AtomicInteger number) {
        int before = -1;
        for (int now = 0; now == 0 || now != before; now = number.get()) {
            before = now;
            Pause.of(Duration.ofMillis(500));
        }
        return before;
    }

    /** The origin's response exceeds the socket buffers, and starts before the end of the request. */
    @Test
    void an_early_response_arrives_completely() throws Exception {
        String body = "x".repeat(8_000_000);
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    gateway.send("HTTP/1.1 200 OK\nContent-Length: " + body.length() + "\n\n" + body);
                    gateway.hearRest();
                });
                Gateway gateway = gateway("", origin);
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("POST / HTTP/1.1\nHost: a\nContent-Length: 10\n\n01234");
            assertThat(client.hearMessage()).hasSizeGreaterThan(body.length()).endsWith("x");
        }
    }
}

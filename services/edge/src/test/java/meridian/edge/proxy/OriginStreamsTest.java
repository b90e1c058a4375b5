package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Many requests on one connection to an origin, which is another gateway here. */
@Tag("node")
@Isolated
class OriginStreamsTest {
    private static final int MANY = 300;
    private static final byte[] GET =
            Streams.headers(":method", "GET", ":scheme", "http", ":path", "/", ":authority", "a");
    private static final int LAZY = 4;
    private static final int LARGE_BYTES = 20_000_000;

    @Test
    void clients_that_do_not_read_block_no_others() throws Exception {
        String large = "x".repeat(LARGE_BYTES);
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    for (String head = gateway.hearHead(); !head.isEmpty(); head = gateway.hearHead()) {
                        String body = head.startsWith("GET /large") ? large : "small";
                        gateway.send("HTTP/1.1 200 OK\nContent-Length: " + body.length() + "\n\n" + body);
                    }
                });
                Gateway behind = Gateways.to(origin.address());
                Gateway gateway =
                        Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        loops: {threads: 1}
                        services: {api: {endpoints: ["127.0.0.1:%d"], protocol: http2}}
                        routes: [{service: api}]
                        """.formatted(behind.address("web").getPort()));
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            List<Conversation> lazy = new ArrayList<>();
            for (int i = 0; i < LAZY; i++) {
                lazy.add(Conversation.with(gateway.address("web").getPort()));
                lazy.getLast().send("GET /large HTTP/1.1\nHost: a\n\n");
            }
            // Long enough for the response to fill all buffers.
            Pause.of(Duration.ofSeconds(1));
            for (int i = 0; i < 20; i++) {
                client.send("GET /small HTTP/1.1\nHost: a\n\n");
                assertThat(client.hearMessage()).endsWith("small");
            }
            assertThat(lazy.getFirst().hearMessage()).hasSizeGreaterThan(LARGE_BYTES);
            for (Conversation each : lazy) {
                each.close();
            }
        }
    }

    /** They arrive before the origin has announced its stream limit, which is 100 here. */
    @Test
    void concurrent_first_requests_all_succeed() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    Pause.of(Duration.ofMillis(200));
                    gateway.send("HTTP/1.1 204 No Content\nConnection: close\n\n");
                });
                Gateway behind = Gateways.to(origin.address());
                Gateway gateway =
                        Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        loops: {threads: 1}
                        http: {streams-max: %d}
                        services: {api: {endpoints: ["127.0.0.1:%d"], protocol: http2}}
                        routes: [{service: api}]
                        """.formatted(MANY, behind.address("web").getPort()));
                Streams client = Streams.with(gateway.address("web").getPort())) {
            ByteArrayOutputStream requests = new ByteArrayOutputStream();
            for (int i = 0; i < MANY; i++) {
                requests.writeBytes(Streams.frame(
                        Http2FrameTypes.HEADERS, Streams.END_HEADERS | Streams.END_STREAM, 2 * i + 1, GET));
            }
            client.send(requests.toByteArray());
            List<String> responses = new ArrayList<>();
            for (int i = 0; i < MANY; i++) {
                responses.add(client.hearAny());
            }
            assertThat(responses).containsOnly("204");
        }
    }

    /** It may be dead, and the kernel can take 15 minutes to notice. */
    @Test
    void a_connection_with_a_timed_out_response_gets_no_more_requests() throws Exception {
        try (RawOrigin silent = new RawOrigin(Conversation::hearRest);
                Gateway gateway = Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        loops: {threads: 1}
                        services:
                          api: {endpoints: ["%s"], protocol: http2, timeouts: {answer: 500ms}, retries: {attempts-max: 1}}
                        routes: [{service: api}]
                        """.formatted(silent.address()));
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            for (int i = 1; i <= 3; i++) {
                client.send("GET / HTTP/1.1\nHost: a\n\n");
                assertThat(client.hearMessage()).startsWith("HTTP/1.1 504 ");
                assertThat(silent.connections()).isEqualTo(i);
            }
        }
    }
}

package meridian.edge.proxy;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import meridian.edge.Gateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The origin never responds, and no timeout ends within a test. */
@Tag("node")
class ClientMemoryTest {
    private static final int CLIENTS = 100;
    private static final String GET = "GET /%s HTTP/1.1\r\nHost: a\r\n";
    private static final String LARGE_HEADER = "Cookie: " + "x".repeat(30_000) + "\r\n";

    @AutoClose
    private final RawOrigin origin = new RawOrigin(Conversation::hearRest);

    @AutoClose
    private final Gateway gateway = Gateways.of("""
            listeners: {web: {address: "127.0.0.1:0"}}
            loops: {threads: 1}
            http: {memory: 1MiB, head-timeout: 1h, body-timeout: 1h, keep-alive: 1h}
            services: {api: {endpoints: ["%s"], timeouts: {answer: 1h, connect: 1h}}}
            routes:
              - {match: {path: /ping}, answer: {text: pong}}
              - {match: {path: /repeat/*}, rewrite: "/%s", service: api}
              - {service: api}
            """.formatted(origin.address(), "{rest}".repeat(50)));

    private final InetSocketAddress address = gateway.address("web");
    private final List<SocketChannel> clients = new ArrayList<>();

    ClientMemoryTest() throws IOException {}

    @AfterEach
    void closeClients() throws IOException {
        for (SocketChannel client : clients) {
            client.close();
        }
    }

    /** Each makes its connection hold at least 30 kB. */
    static List<Named<String>> requests() {
        String get = GET.formatted("");
        return List.of(
                named("an incomplete head", get + LARGE_HEADER + "A: b\r\n"),
                named("many small headers", get + "A:b\r\n".repeat(500)),
                named("a large head that has its response", GET.formatted("ping") + LARGE_HEADER + "\r\n"),
                named("pipelined requests", (get + "\r\n").repeat(60)),
                named("a body in small chunks", get + "Transfer-Encoding: chunked\r\n\r\n" + "1\r\nx\r\n".repeat(300)),
                named("a path that the route repeats", GET.formatted("repeat/" + "x".repeat(1000)) + "\r\n"),
                named("HTTP/2 streams", http2Requests(60)));
    }

    /** Each HEADERS frame is a GET of {@code http://a/}. */
    private static String http2Requests(int count) {
        StringBuilder frames = new StringBuilder("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0");
        for (int i = 0; i < count; i++) {
            frames.append("\0\0\6\1\5\0\0\0").append((char) (2 * i + 1)).append("\202\206\204\1\1a");
        }
        return frames.toString();
    }

    private static boolean isOpen(SocketChannel client) {
        try {
            return client.read(ByteBuffer.allocate(64 << 10)) >= 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static void ping(Conversation client, String headers) throws IOException {
        assertThat(client.sayExactly(GET.formatted("ping") + headers + "\r\n").hearMessage())
                .endsWith("pong");
    }

    @ParameterizedTest
    @MethodSource("requests")
    void the_largest_connections_are_closed_and_an_ordinary_one_is_served(String request) throws IOException {
        try (Conversation ordinary = Conversation.with(address.getPort())) {
            ping(ordinary, "");
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(SocketChannel.open(address));
                clients.getLast().write(StandardCharsets.ISO_8859_1.encode(request));
                clients.getLast().configureBlocking(false);
                ping(ordinary, "");
            }

            assertThat(await(
                            "most connections to be closed",
                            () -> clients.stream()
                                    .filter(ClientMemoryTest::isOpen)
                                    .count(),
                            open -> open < CLIENTS / 2))
                    .isPositive();
        }
    }

    @Test
    void requests_and_connections_that_have_ended_hold_no_memory() throws IOException {
        try (Conversation lasting = Conversation.with(address.getPort())) {
            for (int i = 0; i < CLIENTS; i++) {
                try (Conversation brief = Conversation.with(address.getPort())) {
                    ping(brief, LARGE_HEADER);
                }
                ping(lasting, LARGE_HEADER);
            }
        }
    }
}

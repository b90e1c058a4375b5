package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Byte-level tests of the traffic between a client, the gateway and an origin. */
@Tag("node")
class ExchangeTest {
    private static final String GET = "GET /%s HTTP/1.1\nHost: a\n\n";

    /** Responds to each request with its request line. */
    private static void echo(Conversation gateway) throws IOException {
        for (String head = gateway.hearMessage(); !head.isEmpty(); head = gateway.hearMessage()) {
            String line = head.substring(0, head.indexOf('\n'));
            gateway.send("HTTP/1.1 200 OK\nContent-Length: " + line.length() + "\n\n"
                    + (line.startsWith("HEAD") ? "" : line));
        }
    }

    @Test
    void pipelined_responses_are_in_order() throws Exception {
        try (RawOrigin origin = new RawOrigin(ExchangeTest::echo);
                Gateway gateway = Gateways.to(origin.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send(GET.formatted(1) + GET.formatted(2) + "HEAD /3 HTTP/1.1\nHost: a\n\n" + GET.formatted(4));
            assertThat(client.hearMessage()).endsWith("GET /1 HTTP/1.1");
            assertThat(client.hearMessage()).endsWith("GET /2 HTTP/1.1");
            assertThat(client.hearHead()).contains("Content-Length: 16");
            assertThat(client.hearMessage()).endsWith("GET /4 HTTP/1.1");
            assertThat(origin.connections()).isEqualTo(1);
        }
    }

    @Test
    void the_origin_gets_forwarded_headers_and_no_hop_by_hop_headers() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    String head = gateway.hearMessage();
                    gateway.send("HTTP/1.1 200 OK\nContent-Length: " + head.length() + "\nKeep-Alive: 5\n\n");
                    gateway.sayExactly(head);
                });
                Gateway gateway = Gateways.to(origin.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("""
                    GET /a/../b HTTP/1.1
                    Host: a.org
                    Connection: keep-alive, x-secret
                    X-Secret: 1
                    Proxy-Connection: 1
                    X-Forwarded-For: 6.6.6.6
                    Upgrade: h2c
                    TE: trailers, gzip

                    """);
            String response = client.hearMessage().toLowerCase(Locale.ROOT);
            assertThat(response)
                    .contains("get /b http/1.1", "host: a.org", "x-forwarded-for: 127.0.0.1", "te: trailers\n")
                    .doesNotContain("secret", "proxy-connection", "6.6.6.6", "upgrade", "gzip", "keep-alive: 5");
        }
    }

    @Test
    void a_client_cannot_override_the_headers_of_a_trusted_proxy() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    String head = gateway.hearMessage();
                    gateway.send("HTTP/1.1 200 OK\nContent-Length: " + head.length() + "\n\n");
                    gateway.sayExactly(head);
                });
                Gateway gateway = Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        services: {api: {endpoints: ["%s"]}}
                        routes: [{service: api}]
                        provenance: {trusted: [127.0.0.0/8]}
                        """.formatted(origin.address()));
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send(
                    "GET / HTTP/1.1\nHost: a\nX-Forwarded-For: 1.1.1.1\nX_Forwarded_For: 6.6.6.6\nX-Real-IP: 1.1.1.1\n\n");
            assertThat(client.hearMessage().toLowerCase(Locale.ROOT))
                    .contains("x-forwarded-for: 1.1.1.1, 127.0.0.1", "x-real-ip: 1.1.1.1")
                    .doesNotContain("6.6.6.6");
        }
    }

    /** Some proxies include the port. If that were not parsed, all their clients would appear as the proxy. */
    @ParameterizedTest
    @ValueSource(strings = {"1.1.1.1", "1.1.1.1:50000", "2001:db8::1", "[2001:db8::1]", "[2001:db8::1]:50000"})
    void a_client_behind_a_trusted_proxy_is_not_taken_for_the_proxy(String client) throws Exception {
        try (Gateway gateway = Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        routes: [{answer: {text: secret}}]
                        guard: {allow: [127.0.0.0/8]}
                        provenance: {trusted: [127.0.0.0/8]}
                        """);
                Conversation proxy = Conversation.with(gateway.address("web").getPort())) {
            proxy.send("GET / HTTP/1.1\nHost: a\nX-Forwarded-For: " + client + "\n\n");
            assertThat(proxy.hearMessage()).startsWith("HTTP/1.1 403 ");
        }
    }

    @Test
    void a_client_gets_100_continue_from_the_origin() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    gateway.send("HTTP/1.1 100 Continue\n\n");
                    String body = gateway.receive(5);
                    gateway.send("HTTP/1.1 200 OK\nContent-Length: 5\n\n" + body);
                });
                Gateway gateway = Gateways.to(origin.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("POST / HTTP/1.1\nHost: a\nContent-Length: 5\nExpect: 100-continue\n\n");
            assertThat(client.hearHead()).isEqualTo("HTTP/1.1 100 Continue\n\n");
            client.send("hello");
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 OK\n").endsWith("hello");
        }
    }

    @Test
    void an_old_client_gets_no_chunks() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    gateway.send("HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n5\nhello\n0\n\n");
                });
                Gateway gateway = Gateways.to(origin.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("GET / HTTP/1.0\n\n");
            assertThat(client.hearRest()).endsWith("\r\n\r\nhello").doesNotContain("chunked");
        }
    }

    @Test
    void a_connection_can_be_upgraded() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    assertThat(gateway.hearHead().toLowerCase(Locale.ROOT)).contains("upgrade: chat");
                    gateway.send("HTTP/1.1 101 Switching Protocols\nConnection: upgrade\nUpgrade: chat\n\nwelcome");
                    gateway.send(gateway.receive(2).equals("hi") ? "bye" : "what?");
                });
                Gateway gateway = Gateways.to(origin.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("GET / HTTP/1.1\nHost: a\nConnection: upgrade\nUpgrade: chat\n\n");
            assertThat(client.hearHead()).startsWith("HTTP/1.1 101 ");
            assertThat(client.receive(7)).isEqualTo("welcome");
            client.send("hi");
            assertThat(client.hearRest()).isEqualTo("bye");
        }
    }

    @Test
    void a_websocket_whose_origin_ends_is_closed_with_going_away() throws Exception {
        String upgrade = "Connection: upgrade\nUpgrade: WebSocket\n\n";
        String text = "\u0081\u0002hi";
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    gateway.send("HTTP/1.1 101 Switching Protocols\n" + upgrade + text);
                });
                Gateway gateway = Gateways.to(origin.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("GET / HTTP/1.1\nHost: a\n" + upgrade);
            assertThat(client.hearHead()).startsWith("HTTP/1.1 101 ");
            assertThat(client.hearRest()).isEqualTo(text + "\u0088\u0002\u0003\u00e9");
        }
    }

    @Test
    void a_request_whose_origin_dies_is_retried_on_another() throws Exception {
        try (RawOrigin broken = new RawOrigin(Conversation::hearHead);
                RawOrigin origin = new RawOrigin(ExchangeTest::echo);
                Gateway gateway = Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        services: {api: {endpoints: ["%s", "%s"], balance: {by: round-robin}}}
                        routes: [{service: api}]
                        """.formatted(broken.address(), origin.address()));
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            for (int i = 0; i < 4; i++) {
                client.send(GET.formatted(i));
                assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 ").endsWith("GET /" + i + " HTTP/1.1");
            }
            assertThat(broken.connections()).isPositive();
        }
    }

    @Test
    void a_possibly_processed_request_is_not_retried() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        RawOrigin.Talk breaking = gateway -> {
            gateway.hearMessage();
            requests.incrementAndGet();
        };
        try (RawOrigin one = new RawOrigin(breaking);
                RawOrigin other = new RawOrigin(breaking);
                Gateway gateway = Gateways.to(one.address(), other.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("POST / HTTP/1.1\nHost: a\nContent-Length: 5\n\nhello");
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 502 ").contains("it closed the connection");
            assertThat(requests).hasValue(1);
        }
    }

    @Test
    void a_truncated_response_does_not_look_complete() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    gateway.send("HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n5\nhello\n");
                });
                Gateway gateway = Gateways.to(origin.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send(GET.formatted(""));
            assertThat(client.hearRest()).endsWith("\r\n5\r\nhello\r\n");
        }
    }

    @Test
    void an_origin_notices_that_the_client_left() throws Exception {
        CountDownLatch noticed = new CountDownLatch(1);
        CountDownLatch requested = new CountDownLatch(1);
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    requested.countDown();
                    if (gateway.isOver()) {
                        noticed.countDown();
                    }
                });
                Gateway gateway = Gateways.to(origin.address())) {
            try (Conversation client = Conversation.with(gateway.address("web").getPort())) {
                client.send(GET.formatted(""));
                assertThat(requested.await(10, TimeUnit.SECONDS)).isTrue();
            }
            assertThat(noticed.await(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void an_early_response_to_a_long_request_can_be_read() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    gateway.send("HTTP/1.1 413 Too Much\nContent-Length: 2\n\nno");
                });
                Gateway gateway = Gateways.to(origin.address());
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("POST / HTTP/1.1\nHost: a\nContent-Length: 1000000\n\n" + "x".repeat(100_000));
            assertThat(client.hearRest()).startsWith("HTTP/1.1 413 ").endsWith("no");
        }
    }
}

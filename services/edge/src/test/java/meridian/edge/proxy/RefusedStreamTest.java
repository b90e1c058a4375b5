package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client keeps sending a request until it learns of the refusal. Its other requests must not be affected. */
@Tag("node")
class RefusedStreamTest {
    private static final int TIMEOUT_SECONDS = 10;
    private static final int RESETS_MAX = 5;
    private static final byte[] POST =
            Streams.headers(":method", "POST", ":scheme", "http", ":path", "/", ":authority", "a");
    private static final byte[] NO_METHOD = Streams.headers(":scheme", "http", ":path", "/", ":authority", "a");
    private static final byte[] TOO_LARGE = Streams.headers(
            ":method", "POST", ":scheme", "http", ":path", "/", ":authority", "a", "x", "x".repeat(1000));
    private static final byte[] TRAILER = Streams.headers("x", "1");
    private static final byte[] ONE = {0, 0, 0, 1};
    private static final byte[] CANCEL = {0, 0, 0, 8};

    private interface Deed {
        void with(Gateway gateway, Streams client) throws Exception;
    }

    /** Starts a valid and an invalid request, completes the invalid one, and expects a response to the valid one. */
    private static void refuse(int streamsMax, Deed before, byte[] head, String refusal) throws Exception {
        CountDownLatch received = new CountDownLatch(1);
        CountDownLatch refused = new CountDownLatch(1);
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.hearHead();
                    received.countDown();
                    await(refused);
                    gateway.send("HTTP/1.1 200 OK\nContent-Length: 2\n\nhi");
                });
                Gateway gateway = Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        services: {api: {endpoints: ["%s"]}}
                        routes: [{service: api}]
                        http: {streams-max: %d, resets-max: %d, headers-max: 1000}
                        """.formatted(origin.address(), streamsMax, RESETS_MAX));
                Streams client = Streams.with(gateway.address("web").getPort())) {
            client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS | Streams.END_STREAM, 1, POST);
            await(received);
            before.with(gateway, client);
            client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS, 3, head);
            sendRest(client, 3);
            assertThat(client.receive(3)).isEqualTo(refusal);
            refused.countDown();
            assertThat(client.receive(1)).isEqualTo("200");
        }
    }

    private static void sendRest(Streams client, int stream) throws IOException {
        for (int i = 0; i <= RESETS_MAX; i++) {
            client.send(Http2FrameTypes.DATA, 0, stream, (byte) 'x');
        }
        client.send(Http2FrameTypes.WINDOW_UPDATE, 0, stream, ONE);
        client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS | Streams.END_STREAM, stream, TRAILER);
        client.send(Http2FrameTypes.RST_STREAM, 0, stream, CANCEL);
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void a_stream_after_goaway() throws Exception {
        refuse(
                100,
                (gateway, client) -> {
                    gateway.drain();
                    assertThat(client.receive(0)).isEqualTo("connection NO_ERROR");
                },
                POST,
                "REFUSED_STREAM");
    }

    @Test
    void a_stream_over_the_limit() throws Exception {
        refuse(1, (_, _) -> {}, POST, "REFUSED_STREAM");
    }

    @Test
    void a_malformed_stream() throws Exception {
        refuse(100, (_, _) -> {}, NO_METHOD, "PROTOCOL_ERROR");
    }

    @Test
    void a_stream_with_too_many_headers() throws Exception {
        refuse(100, (_, _) -> {}, TOO_LARGE, "431");
    }
}

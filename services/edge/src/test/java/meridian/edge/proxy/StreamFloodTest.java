package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketException;
import meridian.edge.Gateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** HTTP/2 floods: clients that cause much work with few bytes are disconnected. */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamFloodTest {
    private static final String TOLD = "connection ENHANCE_YOUR_CALM";
    private static final int SOME = 40;
    private static final byte[] GET =
            Streams.headers(":method", "GET", ":scheme", "http", ":path", "/", ":authority", "a");
    private static final byte[] TRAILER = Streams.headers("x", "1");
    private static final byte[] CANCEL = {0, 0, 0, 8};
    private static final int PINGS_AT_ONCE = 10_000;
    private static final int PINGS_MAX = 10_000_000;

    private RawOrigin origin;
    private Gateway gateway;

    /** The origin never responds, so that streams stay open. */
    @BeforeAll
    void start() throws IOException {
        origin = new RawOrigin(Conversation::hearRest);
        gateway = Gateways.of("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["%s"]}}
                routes: [{service: api}]
                http: {resets-max: 20, idle-frames-max: 20, head-timeout: 1s, body-max: 1KiB}
                """.formatted(origin.address()));
    }

    @AfterAll
    void stop() throws IOException {
        gateway.close();
        origin.close();
    }

    private interface Deed {
        void with(Streams client, int stream) throws IOException;
    }

    private String repeat(Deed deed) throws Exception {
        try (Streams client = Streams.with(gateway.address("web").getPort())) {
            for (int i = 0; i < SOME; i++) {
                deed.with(client, 2 * i + 1);
            }
            return client.receive(0);
        } catch (SocketException _) {
            // A client that keeps sending on a closed connection may lose data that it had received.
            return TOLD;
        }
    }

    @Test
    void client_resets_are_rate_limited() throws Exception {
        assertThat(repeat((client, stream) -> {
                    client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS | Streams.END_STREAM, stream, GET);
                    client.send(Http2FrameTypes.RST_STREAM, 0, stream, CANCEL);
                }))
                .isEqualTo(TOLD);
    }

    @Test
    void provoked_resets_are_rate_limited() throws Exception {
        assertThat(repeat((client, stream) -> {
                    client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS | Streams.END_STREAM, stream, GET);
                    client.send(Http2FrameTypes.WINDOW_UPDATE, 0, stream, new byte[Integer.BYTES]);
                }))
                .isEqualTo(TOLD);
    }

    @Test
    void continuation_frames_are_limited() throws Exception {
        assertThat(repeat((client, stream) ->
                        client.send(stream == 1 ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION, 0, 1)))
                .isEqualTo(TOLD);
    }

    @Test
    void empty_data_frames_are_limited() throws Exception {
        assertThat(repeat((client, stream) -> {
                    if (stream == 1) {
                        client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS, 1, GET);
                    }
                    client.send(Http2FrameTypes.DATA, 0, 1);
                }))
                .isEqualTo(TOLD);
    }

    @Test
    void settings_frames_are_rate_limited() throws Exception {
        assertThat(repeat((client, _) -> client.send(Http2FrameTypes.SETTINGS, 0, 0)))
                .isEqualTo(TOLD);
    }

    @Test
    void priority_frames_are_rate_limited() throws Exception {
        assertThat(repeat((client, _) -> client.send(Http2FrameTypes.PRIORITY, 0, 1, new byte[] {0, 0, 0, 3, 1})))
                .isEqualTo(TOLD);
    }

    @Test
    void unread_ping_acknowledgements_are_limited() throws Exception {
        ByteArrayOutputStream pings = new ByteArrayOutputStream();
        for (int i = 0; i < PINGS_AT_ONCE; i++) {
            pings.writeBytes(Streams.frame(Http2FrameTypes.PING, 0, 0, new byte[Long.BYTES]));
        }
        int sent = 0;
        try (Streams client = Streams.with(gateway.address("web").getPort())) {
            while (sent < PINGS_MAX) {
                client.send(pings.toByteArray());
                sent += PINGS_AT_ONCE;
            }
        } catch (SocketException _) {
            // The gateway has closed the connection.
        }
        assertThat(sent).isLessThan(PINGS_MAX);
    }

    @Test
    void frames_in_flight_on_a_refused_stream_are_not_a_flood() throws Exception {
        try (Streams client = Streams.with(gateway.address("web").getPort())) {
            for (int stream = 1; stream < 2 * SOME; stream += 2) {
                client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS, stream, GET);
                for (int i = 0; i < SOME; i++) {
                    client.send(Http2FrameTypes.DATA, 0, stream, new byte[1000]);
                }
                client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS | Streams.END_STREAM, stream, TRAILER);
                assertThat(client.receive(stream)).isEqualTo("413");
            }
        }
    }

    @Test
    void a_connection_without_requests_is_closed() throws Exception {
        try (Streams client = Streams.with(gateway.address("web").getPort())) {
            assertThat(client.receive(0)).isEqualTo("connection NO_ERROR");
            assertThat(client.receive(0)).isEqualTo("closed");
        }
    }
}

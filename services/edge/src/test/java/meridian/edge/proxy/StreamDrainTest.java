package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2FrameTypes;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class StreamDrainTest {
    private static final byte[] HEAD =
            Streams.headers(":method", "POST", ":scheme", "http", ":path", "/", ":authority", "a");

    @Test
    void a_client_that_sends_its_preface_after_the_drain_gets_goaway_too() throws Exception {
        try (Gateway gateway = Gateways.of("""
                        loops: {threads: 1}
                        listeners: {web: {address: "127.0.0.1:0"}}
                        routes: [{answer: {status: 204}}]
                        """);
                Streams late = Streams.silent(gateway.address("web").getPort());
                Streams other = Streams.with(gateway.address("web").getPort())) {
            other.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS | Streams.END_STREAM, 1, HEAD);
            // With one loop the connection before it was accepted, too.
            assertThat(other.receive(1)).isEqualTo("204");
            gateway.drain();
            late.greet();
            assertThat(late.receive(0)).isEqualTo("connection NO_ERROR");
        }
    }
}

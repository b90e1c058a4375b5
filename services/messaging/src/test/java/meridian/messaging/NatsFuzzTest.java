package meridian.messaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import meridian.testcluster.TestCluster;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import org.junit.jupiter.api.Tag;

/** An input is what a client sends: to the WebSocket port if it begins with {@code GET}, else by UDP and by TCP. */
@Tag("node")
class NatsFuzzTest extends FuzzTarget {
    private int port;

    @Override
    protected void start() {
        port = closing(TestCluster.ofSize(1)
                        .with(new MessagingComponent())
                        .settings("messaging: {udp: true, lame-duck: 1ms}")
                        .start())
                .port(0, "messaging");
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        if (new String(input, ISO_8859_1).startsWith("GET")) {
            Loopback.send(port + 1, input);
        } else {
            Loopback.datagram(port, input);
            Loopback.send(port, input);
        }
    }
}

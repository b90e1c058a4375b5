package meridian.telemetry;

import java.io.IOException;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import org.junit.jupiter.api.Tag;

/** An input is a request to the port of OTLP/HTTP, as {@link Loopback#http} reads it. */
@Tag("node")
class ExportFuzzTest extends FuzzTarget {
    private int port;

    @Override
    protected void start() {
        port = closing(new Observed(1, false, "")).cluster.port(0, "telemetry") + 1;
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        Loopback.http(port, input);
    }
}

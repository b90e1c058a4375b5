package meridian.registry;

import java.io.IOException;
import meridian.testcluster.TestCluster;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import org.junit.jupiter.api.Tag;

/** An input is a request to Consul's API, as {@link Loopback#http} reads it. */
@Tag("node")
class ConsulFuzzTest extends FuzzTarget {
    private int port;

    @Override
    protected void start() {
        port = closing(TestCluster.start(1, new RegistryComponent())).port(0, "registry");
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        Loopback.http(port, input);
    }
}

package meridian.etcd;

import java.io.IOException;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import org.junit.jupiter.api.Tag;

/** An input is a request to the JSON gateway, as {@link Loopback#http} reads it. */
@Tag("node")
class EtcdJsonFuzzTest extends FuzzTarget {
    private int port;

    @Override
    protected void start() throws IOException {
        port = closing(new EtcdFixture(temporaryFolder())).etcdServer().port();
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        Loopback.http(port, input);
    }
}

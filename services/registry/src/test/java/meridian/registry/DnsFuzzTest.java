package meridian.registry;

import java.io.IOException;
import java.nio.ByteBuffer;
import meridian.testcluster.TestCluster;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import org.junit.jupiter.api.Tag;

/** An input is a query, which is sent by UDP and by TCP. */
@Tag("node")
class DnsFuzzTest extends FuzzTarget {
    private int port;

    @Override
    protected void start() {
        TestCluster cluster = closing(TestCluster.ofSize(1)
                .with(new RegistryComponent())
                .settings(
                        "registry: {dns: {geo: {names: [{name: www.example.org, service: web}], nameservers: ns.example.org}}}")
                .start());
        Consul consul = new Consul(cluster, 0);
        consul.register("'Name':'web','ID':'a','Address':'10.0.0.1','Port':80,'Tags':['v1']");
        consul.register("'Name':'web','ID':'b','Address':'fd00::1'");
        consul.register("'Name':'db','Address':'db.example.com'");
        consul.send("POST", "query", "{'Name':'front','Service':{'Service':'web'}}");
        port = Dig.port(cluster, 0);
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        Loopback.datagram(port, input);
        Loopback.send(
                port,
                ByteBuffer.allocate(Short.BYTES + input.length)
                        .putShort((short) input.length)
                        .put(input)
                        .array());
    }
}

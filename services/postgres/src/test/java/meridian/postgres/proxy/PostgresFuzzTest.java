package meridian.postgres.proxy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.cluster.Survival;
import meridian.component.NodeContext;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Password;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.catalog.Spec;
import meridian.postgres.failover.Topology;
import meridian.server.config.ConfigFile;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import org.junit.jupiter.api.Tag;

/**
 * An input is what a client sends before it is connected to a server. The node has access control, and a database without
 * any server.
 */
@Tag("node")
class PostgresFuzzTest extends FuzzTarget {
    private static final int CANCEL_REQUEST_BYTES = 16;

    private int port;

    @Override
    protected void start() {
        TestCluster cluster =
                closing(TestCluster.ofSize(1).with(ClusterCommands.REQUIRED).start());
        new ClusterCommands(cluster).enableAccessControl();
        NodeContext node = cluster.node(0);
        Catalog catalog = new Catalog(node.state());
        Spec spec = Spec.usual("local", Survival.NONE);
        catalog.create(
                new Database("shop", "shop-1", new Password("secret"), 17, null, spec, List.of(), Topology.after(1)),
                1);
        port = FreePorts.take(2);
        PostgresConfig config = ConfigFile.read("listen: 127.0.0.1:" + port, Path.of(""), PostgresConfig::read);
        Backends backends = new Backends(node, _ -> {
            throw new AssertionError("A client without a valid password reached a server.");
        });
        Frontend.Servers servers = new Frontend.Servers() {
            @Override
            public List<String> holders(List<String> names, String database) {
                return List.of();
            }

            @Override
            public void ensure(String server, String database) {
                throw new AssertionError("A client created a database.");
            }
        };
        closing(new Frontend(
                        node,
                        config,
                        catalog,
                        new Router(node, catalog, backends),
                        new Pools(node, config, catalog),
                        servers))
                .update();
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        if (input.length == CANCEL_REQUEST_BYTES) {
            // The node looks the key up before it closes the connection.
            Loopback.sendAndWait(port, input);
        } else {
            Loopback.send(port, input);
        }
    }

    /** Hashing a password takes this much on purpose. */
    @Override
    protected Allowance allowance(String input) {
        return new Allowance(128 << 20, Duration.ofSeconds(5));
    }
}

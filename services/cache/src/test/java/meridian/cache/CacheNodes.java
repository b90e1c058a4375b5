package meridian.cache;

import java.io.UncheckedIOException;
import java.util.Optional;
import meridian.cache.cli.RespClient;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;

/** A test cluster with the cache. */
record CacheNodes(TestCluster cluster) implements AutoCloseable {
    /** @param regions one for each node */
    static CacheNodes start(String settings, String... regions) {
        return new CacheNodes(TestCluster.inRegions(regions)
                .with(ClusterCommands.REQUIRED)
                .with(new CacheComponent())
                .settings("cache: {" + settings + "}")
                .start());
    }

    int port(int node) {
        return cluster.port(node, "cache");
    }

    RespClient client(int node) {
        return new RespClient(port(node));
    }

    ClusterCommands commands() {
        return new ClusterCommands(cluster);
    }

    /** The cache's status, as JSON. */
    String status(int node) {
        return cluster.node(node).report().status().at("/components/cache").toString();
    }

    void awaitStatus(int node, String regex) {
        Await.await(regex, () -> status(node), text -> text.matches(".*" + regex + ".*"));
    }

    /** Reconnects when the node closes the connection during a failover, as clients do. */
    String request(int node, String... command) {
        return Await.await("a reply to " + command[0], () -> askOnce(node, command), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<String> askOnce(int node, String... command) {
        try (RespClient client = client(node)) {
            return Optional.of(client.request(command).toString());
        } catch (UncheckedIOException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}

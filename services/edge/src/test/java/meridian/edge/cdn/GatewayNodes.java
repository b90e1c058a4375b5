package meridian.edge.cdn;

import static meridian.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import meridian.command.HttpJson;
import meridian.edge.GatewayComponent;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;

/** A test cluster whose nodes run one gateway configuration, each on ports of its own. */
final class GatewayNodes implements AutoCloseable {
    final TestCluster cluster;
    final ClusterCommands commands;
    private final int size;
    private int version;

    /** @param regions one for each node */
    GatewayNodes(String... regions) {
        this(List.of(), regions);
    }

    /** @param folders those whose files a configuration may name */
    GatewayNodes(List<Path> folders, String... regions) {
        this(TestCluster.inRegions(regions)
                .with(ClusterCommands.REQUIRED)
                .with(new GatewayComponent())
                .settings("edge: {key: edge" + (folders.isEmpty() ? "" : ", folders: " + folders) + "}")
                .start());
    }

    GatewayNodes(TestCluster cluster) {
        this.cluster = cluster;
        size = cluster.runningNodes().size();
        commands = new ClusterCommands(cluster);
    }

    /**
     * Returns when all nodes have applied it.
     *
     * @param listeners in addition to {@code web}
     */
    void configure(String listeners, String rest) {
        String marker = "version" + ++version;
        commands.pipe(
                "",
                "kv",
                "put",
                "edge",
                "listeners: {web: {address: '127.0.0.1:0'}, %s: {address: '127.0.0.1:0'}, %s}\n%s"
                        .formatted(marker, listeners, rest));
        IntStream.range(0, size).forEach(node -> await(true, () -> port(node, marker) > 0));
    }

    /** 0 if the node has no such listener. */
    int port(int node, String listener) {
        return api(node, "status").path("listeners").path(listener).asInt();
    }

    JsonNode api(int node, String page) {
        return HttpJson.get(
                        "http://127.0.0.1:" + cluster.port(node, "metrics") + "/api/edge/" + page,
                        Duration.ofSeconds(30))
                .orElseGet(Json::object);
    }

    RawClient client(int node) {
        return new RawClient(await("the gateway to listen", () -> port(node, "web"), port -> port > 0));
    }

    /** Waits until every node uses its cache and knows all regions. */
    void awaitCaches() {
        for (int node = 0; node < size; node++) {
            int asked = node;
            await(
                    "all caches to be current",
                    () -> api(asked, "cache").path("nodes"),
                    nodes -> nodes.size() == size
                            && nodes.valueStream()
                                    .allMatch(
                                            each -> each.path("state").asText().equals("current")));
            await(
                    size,
                    () -> api(asked, "status")
                            .path("tiers")
                            .valueStream()
                            .mapToInt(region -> region.path("nodes").size())
                            .sum());
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}

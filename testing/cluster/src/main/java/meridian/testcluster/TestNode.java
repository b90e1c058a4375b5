package meridian.testcluster;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.base.Environment;
import meridian.base.Machine;
import meridian.component.Component;
import meridian.component.HealthCheck;
import meridian.node.DataFolder;
import meridian.node.Node;
import meridian.node.NodeConfig;
import meridian.store.Store;
import meridian.store.log.FeatureLevel;
import meridian.testkit.Await;

/** A running node with its locked data folder. */
record TestNode(NodeConfig config, DataFolder folder, Node node) implements AutoCloseable {
    /** The nodes of a new cluster wait here for each other. */
    static TestNode start(
            Path file, List<Component<?>> components, Environment ports, BiConsumer<String, Throwable> fatal)
            throws InterruptedException {
        String yaml = new String(Machine.disk().read(file), StandardCharsets.UTF_8);
        NodeConfig config = NodeConfig.read(yaml, file.resolveSibling(""), components);
        DataFolder folder = DataFolder.open(config, ports);
        try {
            return new TestNode(config, folder, Node.start(config, Optional.of(file), folder, ports, fatal));
        } catch (RuntimeException | InterruptedException e) {
            folder.close();
            throw e;
        }
    }

    /** Waits until the node serves linearizable reads, and accepts the commands of all feature levels. */
    void awaitReady() {
        Store store = node.context().store();
        HealthCheck health = new HealthCheck(store);
        Await.await(config.node().id() + " to be healthy", () -> health.error().join(), Optional::isEmpty);
        Await.await(
                "the newest feature level", () -> store.status().featureLevel(), level -> level == FeatureLevel.NEWEST);
    }

    @Override
    public void close() {
        try (folder) {
            node.close();
        }
    }
}

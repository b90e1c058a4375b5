package meridian.zookeeper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.TestCluster;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.ZooKeeper;

/** A cluster with ZooKeeper, and clients for it. */
final class Servers implements AutoCloseable {
    static final int SESSION_MILLIS = 60_000;

    final TestCluster cluster;
    final ClusterCommands commands;

    /** @param settings keys of the section {@code zookeeper} */
    Servers(ClusterBuilder nodes, String settings) {
        cluster = nodes.with(ClusterCommands.REQUIRED)
                .with(new ZooKeeperComponent())
                .settings("zookeeper: {" + settings + "}")
                .start();
        commands = new ClusterCommands(cluster);
    }

    String address(int node) {
        return "127.0.0.1:" + cluster.port(node, "zookeeper");
    }

    ZooKeeper client(int node, String... credentials) throws IOException {
        ZooKeeper client = new ZooKeeper(address(node), SESSION_MILLIS, _ -> {});
        Stream.of(credentials)
                .forEach(each -> client.addAuthInfo("digest", Bytes.utf8(each).array()));
        return client;
    }

    CuratorFramework curator(int... nodes) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(
                IntStream.of(nodes).mapToObj(this::address).collect(Collectors.joining(",")), new RetryNTimes(50, 200));
        client.start();
        return client;
    }

    void awaitRoles(String regex) {
        commands.until("zk servers", "(?s)" + regex);
        commands.done("status --wait 60");
    }

    Path folder(int node) {
        return cluster.dataFolder(node).resolve("zookeeper");
    }

    @Override
    public void close() {
        cluster.close();
    }
}

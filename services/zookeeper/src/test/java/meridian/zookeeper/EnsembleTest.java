package meridian.zookeeper;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.testcluster.TestCluster;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
@Timeout(240)
@SuppressWarnings("try") // The close method of ZooKeeper's client may be interrupted.
class EnsembleTest {
    private static final String THREE_VOTERS = "(yes +(leader|follower).*){3}";

    @Test
    void curators_recipes_work_and_their_sessions_survive_the_loss_of_each_node() throws Exception {
        try (Servers servers = new Servers(TestCluster.ofSize(3), "");
                CuratorFramework one = servers.curator(0, 1, 2);
                CuratorFramework two = servers.curator(0, 1, 2);
                CuratorCache cache = CuratorCache.build(two, "/settings");
                LeaderLatch first = new LeaderLatch(one, "/leader", "first");
                LeaderLatch second = new LeaderLatch(two, "/leader");
                ServiceDiscovery<Void> discovery = ServiceDiscoveryBuilder.builder(Void.class)
                        .client(one)
                        .basePath("/services")
                        .build()) {
            new InterProcessMutex(one, "/lock").acquire();
            cache.start();
            first.start();
            first.await();
            second.start();
            discovery.start();
            discovery.registerService(ServiceInstance.<Void>builder()
                    .name("shop")
                    .address("a")
                    .port(80)
                    .build());
            long session = one.getZookeeperClient().getZooKeeper().getSessionId();

            for (int node = 0; node < 3; node++) {
                servers.awaitRoles(THREE_VOTERS);
                servers.cluster.stop(node);
                String path = one.create().orSetData().creatingParentsIfNeeded().forPath("/settings/" + node);
                await(true, () -> cache.get(path).isPresent());
                servers.cluster.start();
            }

            assertThat(one.getZookeeperClient().getZooKeeper().getSessionId()).isEqualTo(session);
            assertThat(new InterProcessMutex(two, "/lock").acquire(100, TimeUnit.MILLISECONDS))
                    .isFalse();
            assertThat(second.getLeader().getId()).isEqualTo("first");
            assertThat(discovery.queryForInstances("shop"))
                    .map(ServiceInstance::getPort)
                    .containsExactly(80);
        }
    }

    @Test
    void a_node_that_lost_its_disk_cannot_elect_a_leader_that_lacks_a_write() throws Exception {
        try (Servers servers = new Servers(TestCluster.ofSize(3), "startup: always")) {
            servers.awaitRoles(THREE_VOTERS);
            servers.cluster.cut(0);
            try (CuratorFramework client = servers.curator(1)) {
                client.create()
                        .orSetData()
                        .forPath("/acknowledged", Bytes.utf8("kept").array());
            }
            servers.cluster.stop();
            Machine.disk().delete(servers.folder(1));
            Path away = servers.cluster.home().resolve("n3.yaml");
            // The only server with the write stays down.
            Files.copy(servers.cluster.configFile(2), away);
            Files.writeString(
                    servers.cluster.configFile(2), Files.readString(away).replace("always", "never"));
            servers.cluster.start();

            assertThat(servers.commands.fails("zk ls /")).contains("does not serve");

            servers.cluster.stop(2);
            Files.writeString(servers.cluster.configFile(2), Files.readString(away));
            servers.cluster.start();
            servers.awaitRoles("n2 +local +4 +yes");
            assertThat(servers.commands.done("zk get /acknowledged")).isEqualTo("kept\n");
        }
    }

    @Test
    void one_server_grows_to_three_voters_and_an_observer_which_replaces_a_lost_one() {
        try (Servers servers = new Servers(TestCluster.ofSize(1), "replace-after: 3s")) {
            servers.commands.done("zk set /a b");
            IntStream.range(0, 3).forEach(_ -> servers.cluster.add());
            servers.awaitRoles(THREE_VOTERS + "no +observer");

            servers.cluster.stop(1);

            servers.commands.until("zk servers", "(?s)n2 [^\n]* no +down.*n4 [^\n]* yes +(follower|leader)");
            servers.commands.until("zk get /a", "^b");
        }
    }

    @Test
    void a_server_that_runs_out_of_memory_is_restarted_without_its_node() throws Exception {
        try (Servers servers = new Servers(TestCluster.ofSize(1), "memory: 64MiB")) {
            servers.commands.done("zk set /a b");
            try (ZooKeeper client = servers.client(0)) {
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 1000; i++) {
                                client.exists("/" + i + "x".repeat(200_000), true);
                            }
                        })
                        .isInstanceOf(KeeperException.ConnectionLossException.class);
            }

            servers.commands.done("kv put node alive");
            servers.commands.until("zk get /a", "^b");
        }
    }

    @Test
    void the_log_stays_readable_after_the_end_of_the_largest_session() throws Exception {
        try (Servers servers = new Servers(TestCluster.ofSize(1), "")) {
            try (ZooKeeper client = servers.client(0)) {
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 40; i++) {
                                client.create(
                                        "/" + i + "x".repeat(800_000),
                                        new byte[0],
                                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                        CreateMode.EPHEMERAL);
                            }
                        })
                        .isInstanceOf(KeeperException.QuotaExceededException.class);
            }

            servers.cluster.restart(0);

            assertThat(servers.commands.done("zk ls /")).isEqualTo("zookeeper\n");
        }
    }

    @Test
    void a_recovery_from_unreadable_files_leaves_the_other_nodes_their_data() {
        try (Servers servers = new Servers(TestCluster.ofSize(3), "")) {
            servers.commands.done("zk set /a b");
            Machine.disk().replace(servers.folder(1).resolve("import/snapshot.1"), new byte[100]);
            servers.commands.done("zk recover n2 --accept-data-loss");
            servers.commands.until("status", "zookeeper +failed +n2");

            servers.commands.done("zk recover n1 --accept-data-loss");

            servers.awaitRoles(THREE_VOTERS);
            assertThat(servers.commands.done("zk get /a")).isEqualTo("b\n");
        }
    }

    @Test
    void the_files_of_a_plain_zookeeper_replace_the_data_of_all_nodes(@TempDir Path folder) throws Exception {
        ServerCnxnFactory plain =
                ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
        plain.startup(new ZooKeeperServer(folder.toFile(), folder.toFile(), 2000));
        try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + plain.getLocalPort(), Servers.SESSION_MILLIS, _ -> {})) {
            client.create("/imported", new byte[0], ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
        } finally {
            plain.shutdown();
        }
        try (Servers servers = new Servers(TestCluster.ofSize(3), "")) {
            servers.commands.done("zk set /old data");
            Files.move(folder.resolve("version-2"), servers.folder(1).resolve("import"));

            servers.commands.done("zk recover n2 --accept-data-loss");

            servers.awaitRoles(THREE_VOTERS);
            try (ZooKeeper client = servers.client(0)) {
                assertThat(client.getChildren("/", false)).containsOnly("imported", "zookeeper");
                assertThat(client.getACL("/imported", null)).isEqualTo(ZooDefs.Ids.READ_ACL_UNSAFE);
            }
        }
    }
}

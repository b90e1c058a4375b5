package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import meridian.base.NodeId;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.raft.Role;
import meridian.server.config.Fields;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What keeps the cache from working shows in its status or its replies. */
@Tag("node")
@Timeout(120)
class FailureStatusTest {
    /** The cache component, with access to each node's server. */
    private record Observed(Map<NodeId, CacheServer> servers) implements Component<CacheConfig> {
        @Override
        public String name() {
            return "cache";
        }

        @Override
        public String meaning() {
            return "";
        }

        @Override
        public CacheConfig configure(Fields section) {
            return CacheConfig.read(section);
        }

        @Override
        public List<PortSpec> ports() {
            return List.of(CacheConfig.PORT);
        }

        @Override
        public RunningComponent start(CacheConfig config, NodeContext node) {
            CacheComponent.Running running = (CacheComponent.Running) new CacheComponent().start(config, node);
            servers.put(node.links().self(), running.server());
            return running;
        }
    }

    private static String status(NodeContext node) {
        return node.report().status().at("/components/cache").toString();
    }

    @Test
    @Tag("long")
    void a_stuck_primary_on_the_leader_is_reported_and_replaced() {
        Observed cache = new Observed(new ConcurrentHashMap<>());
        Semaphore proceed = new Semaphore(0);
        try (CacheNodes nodes = new CacheNodes(TestCluster.start(3, cache))) {
            assertThat(nodes.request(0, "set", "k", "v")).isEqualTo("+OK");
            await(":2", () -> nodes.request(0, "wait", "2", "1000"));
            int primary = IntStream.range(0, 3)
                    .filter(node -> status(nodes.cluster().node(node)).contains(": primary"))
                    .findFirst()
                    .orElseThrow();
            NodeContext stuck = nodes.cluster().node(primary);
            stuck.store().transferLeadership(stuck.links().self()).join();
            await(Role.LEADER, () -> stuck.store().group().role());
            Objects.requireNonNull(cache.servers.get(stuck.links().self()))
                    .threads()
                    .of(0)
                    .execute(proceed::acquireUninterruptibly);
            try {
                await("the error", () -> status(stuck), text -> text.contains("false") && text.contains("is stuck"));
                await(
                        "another primary",
                        () -> status(nodes.cluster().node((primary + 1) % 3))
                                + status(nodes.cluster().node((primary + 2) % 3)),
                        text -> text.contains(": primary"));
                assertThat(nodes.request((primary + 1) % 3, "get", "k")).isEqualTo("$v");
            } finally {
                proceed.release();
            }
            await("recovery", () -> status(stuck), text -> text.contains(": replica"));
        }
    }

    @Test
    @Tag("long")
    void a_node_with_one_stuck_thread_gives_up_the_shards_of_its_other_threads() {
        assumeTrue(Runtime.getRuntime().availableProcessors() > 1, "needs two processors");
        Observed cache = new Observed(new ConcurrentHashMap<>());
        Semaphore proceed = new Semaphore(0);
        try (CacheNodes nodes = new CacheNodes(
                TestCluster.ofSize(3).with(cache).settings("cache: {shards: 2}").start())) {
            assertThat(nodes.request(0, "mset", "a", "1", "b", "2")).isEqualTo("+OK");
            await(
                    2L,
                    () -> cache.servers.values().stream()
                            .filter(each -> each.cluster().owned() == 1)
                            .count());
            await(":1", () -> nodes.request(0, "wait", "1", "1000"));
            IntFunction<CacheServer> server = node -> Objects.requireNonNull(
                    cache.servers.get(nodes.cluster().node(node).links().self()));
            int stuck = IntStream.range(0, 3)
                    .filter(node -> server.apply(node)
                            .cluster()
                            .primary(1)
                            .equals(Optional.of(
                                    nodes.cluster().node(node).links().self())))
                    .findAny()
                    .orElseThrow();
            int other = (stuck + 1) % 3;
            Optional<NodeId> before = server.apply(stuck).cluster().primary(1);
            server.apply(stuck).threads().of(0).execute(proceed::acquireUninterruptibly);
            try {
                await(Optional.empty(), () -> server.apply(stuck).cluster().primary(1));
                await(
                        "another primary",
                        () -> server.apply(other).cluster().primary(1),
                        now -> now.isPresent() && !now.equals(before));
                assertThat(nodes.request(other, "mget", "a", "b")).isEqualTo("[$1, $2]");
            } finally {
                proceed.release();
            }
            assertThat(nodes.request(stuck, "mget", "a", "b")).isEqualTo("[$1, $2]");
        }
    }

    @Test
    @Tag("long")
    void a_primary_that_only_the_leader_cannot_reach_stops_before_it_is_replaced() {
        Observed cache = new Observed(new ConcurrentHashMap<>());
        try (CacheNodes nodes = new CacheNodes(TestCluster.start(3, cache))) {
            assertThat(nodes.request(0, "set", "k", "v")).isEqualTo("+OK");
            await(":2", () -> nodes.request(0, "wait", "2", "1000"));
            IntFunction<NodeId> id =
                    node -> nodes.cluster().node(node % 3).links().self();
            IntPredicate serves = node -> Objects.requireNonNull(cache.servers.get(id.apply(node)))
                            .cluster()
                            .owned()
                    == 1;
            int primary = IntStream.range(0, 3).filter(serves).findAny().orElseThrow();
            int leader = (primary + 1) % 3;
            nodes.cluster()
                    .node(leader)
                    .store()
                    .transferLeadership(id.apply(leader))
                    .join();
            await(
                    Role.LEADER,
                    () -> nodes.cluster().node(leader).store().group().role());

            nodes.cluster().cut(primary, leader);

            await(true, () -> serves.test(primary + 1) || serves.test(primary + 2));
            assertThat(serves.test(primary)).isFalse();
            assertThat(nodes.request(leader, "get", "k")).isEqualTo("$v");
        }
    }

    @Test
    void a_taken_port_is_reported() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestCluster cluster = start("listen: '127.0.0.1:" + other.getLocalPort() + "'")) {
            assertThat(status(cluster.node(0))).contains("\"healthy\":false", "cache.listen", "is in use by process");
        }
    }

    @Test
    void durable_keys_can_only_be_deleted_at_the_disk_reserve() {
        try (CacheNodes nodes = new CacheNodes(start("durable: [d]"))) {
            assertThat(nodes.request(0, "set", "d1", "v")).isEqualTo("+OK");
            nodes.cluster().setFreeDisk(0, 0.09);

            assertThat(nodes.request(0, "set", "d2", "v")).startsWith("-MISCONF The disk of n1 is full");
            assertThat(nodes.request(0, "del", "d1")).isEqualTo(":1");
            assertThat(nodes.request(0, "set", "in-memory", "v")).isEqualTo("+OK");
        }
    }

    @Test
    void a_budget_beyond_the_heap_is_refused() {
        assertThatThrownBy(() -> start("memory: 90%")).hasMessageContaining("more than 80% of the node's heap");
    }

    private static TestCluster start(String settings) {
        return TestCluster.ofSize(1)
                .with(new CacheComponent())
                .settings("cache: {" + settings + "}")
                .start();
    }
}

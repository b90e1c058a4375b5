package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.cache.cli.RespClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import redis.clients.jedis.HostAndPort;

/** Keys spread over three nodes, and clients that go to each of them. */
@Tag("node")
@Timeout(120)
class ShardsTest {
    private static final int NODES = 3;

    private static final int KEYS = 300;

    @SuppressWarnings("NullAway.Init") // Each test starts it.
    private CacheNodes nodes;

    private void start(String mode) {
        nodes = CacheNodes.start("shards: 6, mode: " + mode, "local", "local", "local");
        for (int node : List.of(0, 1, 2)) {
            await(List.of(2L, 2L, 2L), () -> List.copyOf(primaries(node).values()));
        }
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private int port(int node) {
        return nodes.port(node);
    }

    /** The ports of the nodes that own slots, each with how many ranges. */
    private Map<String, Long> primaries(int node) {
        try (RespClient client = new RespClient(port(node))) {
            return ((List<?>) client.request("cluster", "slots"))
                    .stream()
                            .map(range ->
                                    ((List<?>) ((List<?>) range).get(2)).get(1).toString())
                            .collect(Collectors.groupingBy(each -> each, Collectors.counting()));
        } catch (UncheckedIOException _) {
            return Map.of();
        }
    }

    @Test
    void in_plain_mode_each_node_serves_all_keys() throws Exception {
        start("plain");
        clusterClientsFindTheirKeys();
        for (int i = 0; i < NODES; i++) {
            try (RespClient plain = new RespClient(port(i))) {
                assertThat(plain.request("get", "k7")).isEqualTo("$v7");
                assertThat((List<?>) plain.request("keys", "k*")).hasSize(KEYS);
            }
        }
    }

    @Test
    void in_cluster_mode_clients_are_redirected_to_the_primary() throws Exception {
        start("cluster");
        clusterClientsFindTheirKeys();
        int primary = IntStream.range(0, NODES)
                .filter(node -> nodes.request(node, "get", "k7").equals("$v7"))
                .findAny()
                .orElseThrow();
        try (RespClient other = new RespClient(port((primary + 1) % NODES))) {
            String slot = other.request("cluster", "keyslot", "k7").toString().substring(1);
            String moved = "-MOVED " + slot + " 127.0.0.1:" + port(primary);
            assertThat(other.request("get", "k7")).isEqualTo(moved);
            other.request("multi");
            assertThat(other.request("del", "k7")).isEqualTo(moved);
            assertThat(other.request("exec")).asString().startsWith("-EXECABORT");
        }
        for (int i = 0; i < 10; i++) {
            assertThat(nodes.commands().done("cache get k" + i)).isEqualToIgnoringNewLines("v" + i);
        }
    }

    private void clusterClientsFindTheirKeys() throws InterruptedException {
        try (RedisClusterClient client = RedisClusterClient.create("redis://127.0.0.1:" + port(0));
                StatefulRedisClusterConnection<String, String> connection = client.connect()) {
            for (int i = 0; i < KEYS; i++) {
                connection.sync().set("k" + i, "v" + i);
            }
            assertThat(connection.sync().mget("k1", "k2", "k3")).hasSize(3);
            assertThat(client.getPartitions()).hasSize(NODES);
        }
        try (redis.clients.jedis.RedisClusterClient client = redis.clients.jedis.RedisClusterClient.builder()
                .nodes(Set.of(new HostAndPort("127.0.0.1", port(1))))
                .build()) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.get("k" + i)).isEqualTo("v" + i);
            }
        }
        Config config = new Config();
        config.useClusterServers().addNodeAddress("redis://127.0.0.1:" + port(2));
        RedissonClient redisson = Redisson.create(config);
        try {
            RLock lock = redisson.getLock("lock");
            assertThat(lock.tryLock(1, 10, TimeUnit.SECONDS)).isTrue();
            lock.unlock();
            redisson.getMap("map").put("a", "b");
            assertThat(redisson.getMap("map").get("a")).isEqualTo("b");
        } finally {
            redisson.shutdown();
        }
        LettuceConnectionFactory spring =
                new LettuceConnectionFactory(new RedisClusterConfiguration(List.of("127.0.0.1:" + port(0))));
        spring.start();
        try {
            StringRedisTemplate template = new StringRedisTemplate(spring);
            assertThat(template.opsForValue().multiGet(List.of("k1", "k2", "k3")))
                    .containsExactly("v1", "v2", "v3");
            assertThat(template.keys("k*")).hasSize(KEYS);
        } finally {
            spring.destroy();
        }
    }

    @Test
    void a_stopped_node_loses_no_keys() {
        start("plain");
        for (int i = 0; i < KEYS; i++) {
            assertThat(request("set", "k" + i, "v" + i)).isEqualTo("+OK");
        }
        await(":1", () -> request("wait", "1", "100"));
        nodes.cluster().stop(2);
        Set<String> found = new HashSet<>();
        for (int i = 0; i < KEYS; i++) {
            found.add(request("get", "k" + i));
        }
        assertThat(found).hasSize(KEYS).doesNotContain("nil");
        await(NODES - 1, () -> primaries(0).size());
    }

    private String request(String... args) {
        return nodes.request(0, args);
    }
}

package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import meridian.cache.cli.RespClient;
import meridian.cluster.SystemState;
import meridian.testcluster.Http;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Guarantees beyond one primary's memory: regions, durable keys, warm start. */
@Tag("node")
@Timeout(240)
class CacheGuaranteesTest {
    @Test
    void a_region_that_is_cut_off_continues_and_all_converge() {
        try (CacheNodes nodes = CacheNodes.start("regions: active, shards: 2", "eu", "eu", "us")) {
            nodes.request(0, "set", "k", "v");
            await("$v", () -> nodes.request(2, "get", "k"));
            nodes.commands().until("region list", "eu +cache +continues +recent writes");
            try (RespClient near = nodes.client(2)) {
                near.request("hello", "3");
                near.request("client", "tracking", "on");
                near.request("get", "k");
                nodes.request(1, "del", "k");
                assertThat(near.read()).hasToString("[$invalidate, [$k]]");
                near.request("subscribe", "news");
                // The key is in the second shard, which has no subscribers.
                assertThat(nodes.request(0, "eval", "return redis.call('publish', 'news', 'hello')", "1", "a"))
                        .isEqualTo(":0");
                assertThat(near.read()).hasToString("[$message, $news, $hello]");
            }

            nodes.cluster().cut(2);
            await(
                    true,
                    () -> Http.post(nodes.cluster().port(2, "client"), "/v3/kv/range", "{\"key\": \"YQ==\"}")
                                    .statusCode()
                            != 200);
            nodes.request(0, "sadd", "seen", "eu");
            nodes.request(2, "sadd", "seen", "us");
            assertThat(nodes.request(2, "scard", "seen")).isEqualTo(":1");
            nodes.cluster().heal(2);
            await(":2", () -> nodes.request(0, "scard", "seen"));
            await(":2", () -> nodes.request(2, "scard", "seen"));

            nodes.cluster().stop(0);
            nodes.request(2, "sadd", "seen", "later");
            await(":3", () -> nodes.request(1, "scard", "seen"));
        }
    }

    @Test
    @Tag("long")
    void a_warm_start_finds_the_keys_of_all_shards() {
        try (CacheNodes nodes = CacheNodes.start("warm-start: 10m, shards: 3", "eu", "eu", "eu")) {
            IntStream.range(0, 50).forEach(i -> nodes.request(0, "set", "k" + i, "v"));
            await(":1", () -> nodes.request(0, "wait", "1", "5000"));
            nodes.cluster().stop();
            nodes.cluster().start();
            assertThat(nodes.request(1, "dbsize")).isEqualTo(":50");
        }
    }

    @Test
    void durable_keys_have_all_commands_and_outlive_the_nodes() throws Exception {
        try (CacheNodes nodes = CacheNodes.start("durable: ['d:']", "eu")) {
            try (RespClient one = nodes.client(0);
                    RespClient other = nodes.client(0)) {
                one.request("set", "volatile", "v");
                assertThat(one.request("set", "d:lock", "one", "nx", "ex", "1000"))
                        .isEqualTo("+OK");
                assertThat(other.request("set", "d:lock", "other", "nx")).isEqualTo("nil");
                assertThat(one.request("eval", "return redis.call('hincrby', KEYS[1], 'f', 7)", "1", "d:hash"))
                        .isEqualTo(":7");
                transactionsWatch(one, other);
                nothingCrossesTheBorder(one);
                one.request("set", "d:brief", "v", "px", "1");
            }
            redissonLocks(nodes);
            await(false, () -> stored(nodes).contains("d:brief"));
            assertThat(stored(nodes)).contains("d:lock");
            nodes.cluster().stop();
            nodes.cluster().start();
            assertThat(nodes.request(0, "mget", "d:lock", "d:n")).isEqualTo("[$one, $2]");
            assertThat(nodes.request(0, "hget", "d:hash", "f")).isEqualTo("$7");
            assertThat(nodes.request(0, "get", "volatile")).isEqualTo("nil");
        }
    }

    private static String stored(CacheNodes nodes) {
        return new SystemState(nodes.cluster().node(0).group(), "cache")
                .texts("")
                .keySet()
                .toString();
    }

    private static void transactionsWatch(RespClient one, RespClient other) {
        for (String expected : List.of("nil", "[:2]")) {
            one.request("watch", "d:n");
            other.request("setnx", "d:n", "1");
            one.request("multi");
            one.request("incr", "d:n");
            assertThat(one.request("exec")).hasToString(expected);
        }
    }

    private static void nothingCrossesTheBorder(RespClient client) {
        assertThat(client.request("rename", "d:lock", "lock")).asString().contains("cannot be used in one");
        assertThat(client.request("eval", "return redis.call('del', 'd:lock')", "0"))
                .asString()
                .contains("non local key");
        assertThat(client.request("eval", "return redis.call('del', 'd:lock')", "1", "d:n"))
                .asString()
                .contains("reaches beyond");
        assertThat(client.request("blpop", "d:list", "0")).asString().contains("too many clients are waiting");
        assertThat(client.request("set", "d:large", "x".repeat(2 << 20)))
                .asString()
                .contains("the store refuses");
    }

    private static void redissonLocks(CacheNodes nodes) throws InterruptedException {
        Config config = new Config();
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + nodes.port(0))
                .setTimeout(30_000);
        RedissonClient redisson = Redisson.create(config);
        try {
            RLock lock = redisson.getLock("d:redisson");
            assertThat(lock.tryLock(30, 100, TimeUnit.SECONDS)).isTrue();
            assertThat(lock.isLocked()).isTrue();
            lock.unlock();
            assertThat(lock.isLocked()).isFalse();
        } finally {
            redisson.shutdown();
        }
    }
}

package meridian.cache;

import static meridian.testcluster.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import meridian.cache.cli.RespClient;
import meridian.cluster.SystemState;
import meridian.store.GroupControl;
import meridian.testcluster.Http;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** What the cache promises beyond one owner's memory: regions, durable keys, a warm start. */
@Tag("node")
@Timeout(240)
class CachePromisesTest {
    @Test
    void a_region_that_is_cut_off_goes_on_and_all_converge() {
        try (CacheNodes nodes = CacheNodes.start("regions: active, shards: 2", "eu", "eu", "us")) {
            nodes.ask(0, "set", "k", "v");
            await("$v", () -> nodes.ask(2, "get", "k"));
            try (RespClient near = nodes.client(2)) {
                near.ask("hello", "3");
                near.ask("client", "tracking", "on");
                near.ask("get", "k");
                nodes.ask(1, "del", "k");
                assertThat(near.read()).hasToString("[$invalidate, [$k]]");
                near.ask("subscribe", "news");
                // The key is in the second shard, where nobody subscribes.
                nodes.ask(0, "eval", "return redis.call('publish', 'news', 'hello')", "1", "a");
                assertThat(near.read()).hasToString("[$message, $news, $hello]");
            }

            nodes.cluster().cut(2);
            await(
                    true,
                    () -> Http.post(nodes.cluster().port(2, "client"), "/v3/kv/range", "{\"key\": \"YQ==\"}")
                                    .statusCode()
                            != 200);
            nodes.ask(0, "sadd", "seen", "eu");
            nodes.ask(2, "sadd", "seen", "us");
            assertThat(nodes.ask(2, "scard", "seen")).isEqualTo(":1");
            nodes.cluster().heal(2);
            await(":2", () -> nodes.ask(0, "scard", "seen"));
            await(":2", () -> nodes.ask(2, "scard", "seen"));

            nodes.cluster().stop(0);
            nodes.ask(2, "sadd", "seen", "later");
            await(":3", () -> nodes.ask(1, "scard", "seen"));
        }
    }

    @Test
    @Tag("long")
    void a_warm_start_finds_the_keys_of_all_shards() {
        try (CacheNodes nodes = CacheNodes.start("warm-start: 10m, shards: 3", "eu", "eu", "eu")) {
            IntStream.range(0, 50).forEach(i -> nodes.ask(0, "set", "k" + i, "v"));
            await(":1", () -> nodes.ask(0, "wait", "1", "5000"));
            nodes.cluster().stop();
            nodes.cluster().start();
            assertThat(nodes.ask(1, "dbsize")).isEqualTo(":50");
        }
    }

    @Test
    void durable_keys_have_all_commands_and_outlive_the_nodes() throws Exception {
        try (CacheNodes nodes = CacheNodes.start("durable: ['d:']", "eu")) {
            try (RespClient one = nodes.client(0);
                    RespClient other = nodes.client(0)) {
                one.ask("set", "volatile", "v");
                assertThat(one.ask("set", "d:lock", "one", "nx", "ex", "1000")).isEqualTo("+OK");
                assertThat(other.ask("set", "d:lock", "other", "nx")).isEqualTo("nil");
                assertThat(one.ask("eval", "return redis.call('hincrby', KEYS[1], 'f', 7)", "1", "d:hash"))
                        .isEqualTo(":7");
                transactionsWatch(one, other);
                nothingCrossesTheBorder(one);
                one.ask("set", "d:brief", "v", "px", "1");
            }
            redissonLocks(nodes);
            await(false, () -> stored(nodes).contains("d:brief"));
            assertThat(stored(nodes)).contains("d:lock");
            nodes.cluster().stop();
            nodes.cluster().start();
            assertThat(nodes.ask(0, "mget", "d:lock", "d:n")).isEqualTo("[$one, $2]");
            assertThat(nodes.ask(0, "hget", "d:hash", "f")).isEqualTo("$7");
            assertThat(nodes.ask(0, "get", "volatile")).isEqualTo("nil");
        }
    }

    private static String stored(CacheNodes nodes) {
        return new SystemState(nodes.cluster().node(0).use(GroupControl.class), "cache", List.of())
                .texts("")
                .keySet()
                .toString();
    }

    private static void transactionsWatch(RespClient one, RespClient other) {
        for (String expected : List.of("nil", "[:2]")) {
            one.ask("watch", "d:n");
            other.ask("setnx", "d:n", "1");
            one.ask("multi");
            one.ask("incr", "d:n");
            assertThat(one.ask("exec")).hasToString(expected);
        }
    }

    private static void nothingCrossesTheBorder(RespClient client) {
        assertThat(client.ask("rename", "d:lock", "lock")).asString().contains("cannot be used in one");
        assertThat(client.ask("eval", "return redis.call('del', 'd:lock')", "0"))
                .asString()
                .contains("non local key");
        assertThat(client.ask("eval", "return redis.call('del', 'd:lock')", "1", "d:n"))
                .asString()
                .contains("reaches beyond");
        assertThat(client.ask("blpop", "d:list", "0")).asString().contains("nobody can wait");
        assertThat(client.ask("set", "d:large", "x".repeat(2 << 20))).asString().contains("the store refuses");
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

package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import meridian.cache.cli.RespClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two shards on two threads. */
@Timeout(60)
class ShardThreadsTest {
    private static final String IN_FIRST = "b";
    private static final String IN_SECOND = "a";

    @AutoClose
    private final CacheServer server = Caches.frozen(2);

    // Sockets are assigned to the threads in turn, beginning with the listener.
    @AutoClose
    private final RespClient onSecond = connect();

    @AutoClose
    private final RespClient onFirst = connect();

    @AutoClose
    private final RespClient alsoOnSecond = connect();

    @AutoClose
    private final RespClient alsoOnFirst = connect();

    private final Semaphore proceed = new Semaphore(0);

    private RespClient connect() {
        RespClient client = new RespClient(server.address().port());
        client.request("ping");
        return client;
    }

    @BeforeEach
    void requireTwoProcessors() {
        assumeTrue(Runtime.getRuntime().availableProcessors() > 1, "needs two processors");
    }

    private void blockSecondThread() {
        server.threads().of(1).execute(proceed::acquireUninterruptibly);
        await(true, proceed::hasQueuedThreads);
    }

    @AfterEach
    void unblock() {
        proceed.release();
    }

    @Test
    void a_busy_shard_does_not_block_another() {
        blockSecondThread();
        onFirst.send("get", IN_SECOND);
        onFirst.send("set", IN_FIRST, "v");
        await("$v", () -> alsoOnFirst.request("get", IN_FIRST));

        unblock();
        assertThat(List.of(onFirst.read(), onFirst.read())).containsExactly(RespClient.NOTHING, "+OK");
    }

    @Test
    void an_invalidation_follows_the_value_that_waits_for_another_shard() {
        onFirst.request("hello", "3");
        onFirst.request("client", "tracking", "on");
        onFirst.request("set", IN_FIRST, "old");
        blockSecondThread();
        onFirst.send("incr", IN_SECOND);
        onFirst.send("get", IN_FIRST);
        await(1L, () -> server.cluster().caches().getFirst().counts().hits());
        alsoOnFirst.request("set", IN_FIRST, "new");

        unblock();
        assertThat(List.of(onFirst.read(), onFirst.read(), onFirst.read()))
                .containsExactly(":1", "$old", List.of("$invalidate", List.of("$" + IN_FIRST)));
    }

    @Test
    void a_shard_pauses_while_its_replies_wait_for_another_shard() {
        String large = "x".repeat(1 << 20);
        onFirst.request("set", IN_FIRST, large);
        blockSecondThread();
        onFirst.send("get", IN_SECOND);
        IntStream.range(0, 50).forEach(_ -> onFirst.send("get", IN_FIRST));
        alsoOnFirst.request("ping");
        alsoOnFirst.request("ping");

        unblock();
        assertThat(onFirst.read()).isEqualTo(RespClient.NOTHING);
        IntStream.range(0, 50).forEach(_ -> assertThat(onFirst.read()).isEqualTo("$" + large));
    }

    @Test
    void messages_for_a_blocked_thread_are_limited() {
        onSecond.request("subscribe", "news");
        blockSecondThread();
        String message = "x".repeat(1 << 20);
        for (long sent = 0; sent <= Caches.CLIENT_MEMORY; sent += message.length()) {
            onFirst.request("publish", "news", message);
        }
        assertThat(onFirst.request("publish", "news", "more")).isEqualTo(":0");
    }

    @Test
    void a_script_exists_only_if_all_shards_have_it() {
        String digest = onFirst.request("script", "load", "return 1").toString().substring(1);
        assertThat(onFirst.request("script", "exists", digest, "other")).isEqualTo(List.of(":1", ":0"));
        onFirst.request("script", "flush");
        onFirst.request("eval", "return 1", "1", IN_FIRST);
        assertThat(onFirst.request("script", "exists", digest)).isEqualTo(List.of(":0"));
    }

    @Test
    void concurrent_scripts_lose_no_update() {
        String increment = "return redis.call('set', KEYS[1], (redis.call('get', KEYS[1]) or 0) + 1)";
        List.of(onFirst, onSecond, alsoOnFirst, alsoOnSecond).stream()
                .map(client -> CompletableFuture.runAsync(
                        () -> {
                            IntStream.range(0, 4000)
                                    .forEach(i ->
                                            client.send("eval", increment, "1", i % 2 == 0 ? IN_FIRST : IN_SECOND));
                            IntStream.range(0, 4000)
                                    .forEach(_ -> assertThat(client.read()).isEqualTo("+OK"));
                        },
                        Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(onFirst.request("mget", IN_FIRST, IN_SECOND)).isEqualTo(List.of("$8000", "$8000"));
    }
}

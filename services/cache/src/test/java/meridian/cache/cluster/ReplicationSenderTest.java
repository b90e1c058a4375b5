package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.cache.RandomCommands;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A replica converges to the primary for any commands, even if it joins midway. */
class ReplicationSenderTest {
    private static final NodeId OWNER = new NodeId("n1");
    private static final NodeId COPY = new NodeId("n2");
    private static final int COMMANDS = 30_000;

    private final EventLoop loop = new DefaultEventLoop();
    private final Cache primary = cache(1);
    private final Cache copy = cache(2);
    private final Links links = new Links();
    private final ReplicationSender replicas = new ReplicationSender(0, primary, links.of(OWNER), loop);
    private final ReplicationReceiver follower = new ReplicationReceiver(copy);

    private static Cache cache(long seed) {
        return new Cache(
                Commands.table(),
                new Settings(64 << 20, Eviction.ALLKEYS_LFU),
                AccessRules.NONE,
                Machine.clock(),
                new SeededRandomness(seed));
    }

    @AfterEach
    void stop() throws Exception {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
    }

    @Test
    void a_cancelled_wait_is_removed() {
        List<Integer> reported = new ArrayList<>();
        replicas.await(1, reported::add).run();
        replicas.stop();
        assertThat(reported).isEmpty();
    }

    @Test
    void a_replica_converges() throws Exception {
        ReplicationReceiver.serve(links.of(COPY), new CacheThreads(List.of(loop)), List.of(follower));
        primary.write(replicas);
        RandomCommands commands = new RandomCommands(new SeededRandomness(11));
        Client client = primary.connect(new DiscardingOutlet());
        for (int i = 0; i < COMMANDS; i++) {
            boolean polls = i > COMMANDS / 3 && i % 100 == 0;
            loop.submit(() -> {
                        primary.tick();
                        byte[][] args = args(commands.next());
                        if (!primary.isWaiting(client)) {
                            primary.run(client, args);
                        } else {
                            primary.abort(client, null);
                        }
                        primary.flush();
                        if (polls) {
                            replicas.poll(Set.of(COPY), 1);
                        }
                    })
                    .get();
        }
        catchUp();
        assertThat(loop.submit(() -> Contents.of(copy)).get())
                .isEqualTo(loop.submit(() -> Contents.of(primary)).get())
                .isNotEmpty();
    }

    private void catchUp() throws Exception {
        while (loop.submit(replicas::replicas).get() == 0) {
            loop.submit(() -> replicas.poll(Set.of(COPY), 1)).get();
        }
        loop.submit(replicas::sendNow).get();
        loop.submit(() -> {}).get();
    }

    @Test
    void a_late_replica_is_as_current_as_one_that_had_more_messages() throws Exception {
        NodeId other = new NodeId("n3");
        ReplicationReceiver late = new ReplicationReceiver(cache(3));
        ReplicationReceiver.serve(links.of(COPY), new CacheThreads(List.of(loop)), List.of(follower));
        ReplicationReceiver.serve(links.of(other), new CacheThreads(List.of(loop)), List.of(late));
        primary.write(replicas);
        Client client = primary.connect(new DiscardingOutlet());
        for (int i = 0; i < 20; i++) {
            loop.submit(() -> primary.run(client, args("incr", "a"))).get();
            catchUp();
        }
        while (loop.submit(replicas::replicas).get() < 2) {
            loop.submit(() -> replicas.poll(Set.of(COPY, other), 1)).get();
        }
        assertThat(loop.submit(late::holding).get())
                .isEqualTo(loop.submit(follower::holding).get());
    }

    @Test
    void writes_are_batched_and_applied_once() throws Exception {
        ReplicationReceiver.serve(links.of(COPY), new CacheThreads(List.of(loop)), List.of(follower));
        primary.write(replicas);
        Client client = primary.connect(new DiscardingOutlet());
        Runnable many = () -> {
            for (int i = 0; i < 100; i++) {
                primary.run(client, args("incr", "a"));
                primary.flush();
            }
        };
        catchUp();
        loop.submit(() -> {
                    many.run();
                    // The replica resyncs while commands wait to be sent.
                    replicas.poll(Set.of(COPY), 2);
                    many.run();
                })
                .get();
        while (!loop.submit(() -> replicas.isComplete(COPY)).get()) {
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        }
        assertThat(loop.submit(() -> Contents.of(copy)).get())
                .isEqualTo(loop.submit(() -> Contents.of(primary)).get());
    }

    @Test
    void messages_of_an_earlier_primary_are_refused() throws Exception {
        ReplicationReceiver.serve(links.of(COPY), new CacheThreads(List.of(loop)), List.of(follower));
        primary.write(replicas);
        Client client = primary.connect(new DiscardingOutlet());
        loop.submit(() -> primary.run(client, args("set", "a", "1"))).get();
        catchUp();
        Map<String, String> before = loop.submit(() -> Contents.of(copy)).get();
        loop.submit(() -> follower.expect(2)).get();
        loop.submit(() -> primary.run(client, args("set", "a", "2"))).get();
        catchUp();
        assertThat(loop.submit(() -> Contents.of(copy)).get()).isEqualTo(before).isNotEmpty();
    }

    @Test
    void a_restarted_replica_is_resynced_without_further_writes() throws Exception {
        ReplicationReceiver.serve(links.of(COPY), new CacheThreads(List.of(loop)), List.of(follower));
        primary.write(replicas);
        Client client = primary.connect(new DiscardingOutlet());
        loop.submit(() -> primary.run(client, args("set", "a", "1"))).get();
        catchUp();
        loop.submit(follower::forget).get();
        assertThat(loop.submit(() -> Contents.of(copy)).get()).isEmpty();
        while (loop.submit(() -> Contents.of(copy)).get().isEmpty()) {
            loop.submit(() -> replicas.poll(Set.of(COPY), 1)).get();
        }
        assertThat(loop.submit(() -> Contents.of(copy)).get())
                .isEqualTo(loop.submit(() -> Contents.of(primary)).get());
    }

    private static byte[][] args(String... args) {
        return Arrays.stream(args)
                .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                .toArray(byte[][]::new);
    }
}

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
import meridian.cache.engine.Eviction;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Settings;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Whatever clients send to the owner, a copy is the same in the end; also one that begins in the middle. */
class ReplicationSenderTest {
    private static final NodeId OWNER = new NodeId("n1");
    private static final NodeId COPY = new NodeId("n2");
    private static final int COMMANDS = 30_000;

    private final EventLoop loop = new DefaultEventLoop();
    private final Cache owner = cache(1);
    private final Cache copy = cache(2);
    private final Links links = new Links();
    private final ReplicationSender copies = new ReplicationSender(0, owner, links.of(OWNER), loop);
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
    void a_wait_that_was_given_up_is_forgotten() {
        List<Integer> told = new ArrayList<>();
        copies.await(1, told::add).run();
        copies.stop();
        assertThat(told).isEmpty();
    }

    @Test
    void a_copy_is_the_same_in_the_end() throws Exception {
        ReplicationReceiver.serve(links.of(COPY), loop, List.of(follower));
        owner.write(copies);
        RandomCommands commands = new RandomCommands(new SeededRandomness(11));
        Client client = owner.connect(new DiscardingOutlet());
        for (int i = 0; i < COMMANDS; i++) {
            boolean polls = i > COMMANDS / 3 && i % 100 == 0;
            loop.submit(() -> {
                        owner.tick();
                        byte[][] args = args(commands.next());
                        if (!owner.isWaiting(client)) {
                            owner.run(client, args);
                        } else {
                            owner.giveUp(client, null);
                        }
                        owner.flush();
                        if (polls) {
                            copies.poll(Set.of(COPY), 1);
                        }
                    })
                    .get();
        }
        catchUp();
        assertThat(loop.submit(() -> Contents.of(copy)).get())
                .isEqualTo(loop.submit(() -> Contents.of(owner)).get())
                .isNotEmpty();
    }

    private void catchUp() throws Exception {
        while (loop.submit(copies::copies).get() == 0) {
            loop.submit(() -> copies.poll(Set.of(COPY), 1)).get();
        }
        loop.submit(copies::sendNow).get();
        loop.submit(() -> {}).get();
    }

    @Test
    void a_copy_that_began_late_is_as_new_as_one_that_had_more_messages() throws Exception {
        NodeId other = new NodeId("n3");
        ReplicationReceiver late = new ReplicationReceiver(cache(3));
        ReplicationReceiver.serve(links.of(COPY), loop, List.of(follower));
        ReplicationReceiver.serve(links.of(other), loop, List.of(late));
        owner.write(copies);
        Client client = owner.connect(new DiscardingOutlet());
        for (int i = 0; i < 20; i++) {
            loop.submit(() -> owner.run(client, args("incr", "a"))).get();
            catchUp();
        }
        while (loop.submit(copies::copies).get() < 2) {
            loop.submit(() -> copies.poll(Set.of(COPY, other), 1)).get();
        }
        assertThat(loop.submit(late::holding).get())
                .isEqualTo(loop.submit(follower::holding).get());
    }

    @Test
    void writes_of_a_moment_travel_together_and_are_applied_once() throws Exception {
        ReplicationReceiver.serve(links.of(COPY), loop, List.of(follower));
        owner.write(copies);
        Client client = owner.connect(new DiscardingOutlet());
        Runnable many = () -> {
            for (int i = 0; i < 100; i++) {
                owner.run(client, args("incr", "a"));
                owner.flush();
            }
        };
        catchUp();
        loop.submit(() -> {
                    many.run();
                    // The copy begins anew while commands wait to be sent.
                    copies.poll(Set.of(COPY), 2);
                    many.run();
                })
                .get();
        while (!loop.submit(() -> copies.isComplete(COPY)).get()) {
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        }
        assertThat(loop.submit(() -> Contents.of(copy)).get())
                .isEqualTo(loop.submit(() -> Contents.of(owner)).get());
    }

    @Test
    void what_an_earlier_owner_sent_is_refused() throws Exception {
        ReplicationReceiver.serve(links.of(COPY), loop, List.of(follower));
        owner.write(copies);
        Client client = owner.connect(new DiscardingOutlet());
        loop.submit(() -> owner.run(client, args("set", "a", "1"))).get();
        catchUp();
        Map<String, String> before = loop.submit(() -> Contents.of(copy)).get();
        loop.submit(() -> follower.expect(2)).get();
        loop.submit(() -> owner.run(client, args("set", "a", "2"))).get();
        catchUp();
        assertThat(loop.submit(() -> Contents.of(copy)).get()).isEqualTo(before).isNotEmpty();
    }

    @Test
    void who_was_started_anew_gets_everything_again_although_nothing_changes() throws Exception {
        ReplicationReceiver.serve(links.of(COPY), loop, List.of(follower));
        owner.write(copies);
        Client client = owner.connect(new DiscardingOutlet());
        loop.submit(() -> owner.run(client, args("set", "a", "1"))).get();
        catchUp();
        loop.submit(follower::forget).get();
        assertThat(loop.submit(() -> Contents.of(copy)).get()).isEmpty();
        while (loop.submit(() -> Contents.of(copy)).get().isEmpty()) {
            loop.submit(() -> copies.poll(Set.of(COPY), 1)).get();
        }
        assertThat(loop.submit(() -> Contents.of(copy)).get())
                .isEqualTo(loop.submit(() -> Contents.of(owner)).get());
    }

    private static byte[][] args(String... args) {
        return Arrays.stream(args)
                .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                .toArray(byte[][]::new);
    }
}

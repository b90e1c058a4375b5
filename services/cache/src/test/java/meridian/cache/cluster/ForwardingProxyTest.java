package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.access.Caller;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.ClientOrigin;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import meridian.testkit.Await;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client whose session is on another node. */
class ForwardingProxyTest {
    private static final NodeId OWNER = new NodeId("n1");
    private static final NodeId OTHER = new NodeId("n2");
    private static final String PING = "PING\r\n";
    private static final String PONG = "+PONG\r\n";
    private static final int PINGS_AT_ONCE = 20_000;
    private static final int PIECES_MAX = 100;

    private final EventLoop loop = new DefaultEventLoop();
    private final Links links = new Links();
    private final Cache cache = new Cache(
            Commands.table(),
            new Settings(64 << 20, Eviction.ALLKEYS_LFU),
            AccessRules.NONE,
            Machine.clock(),
            new SeededRandomness(1));
    private final CacheCluster.Around around =
            new CacheCluster.Around(cache.commands(), AccessRules.NONE, 1 << 20, new ClientMemory(64 << 20));
    private final ForwardingProxy there =
            new ForwardingProxy(links.of(OWNER), new CacheThreads(List.of(loop)), List.of(cache), around);
    private final ForwardingProxy here =
            new ForwardingProxy(links.of(OTHER), new CacheThreads(List.of(loop)), List.of(cache), around);
    private final Reader client = new Reader();

    /** Reads everything, and sends only while reading is enabled. */
    private final class Reader implements Session.Line {
        private boolean observed = true;
        private volatile boolean closed;
        private long received;

        @Override
        public void send(ByteBuf replies) {
            received += replies.readableBytes();
            replies.release();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void listen(boolean on) {
            observed = on;
        }

        @Override
        public void close() {
            observed = false;
            closed = true;
        }

        @Override
        public ClientOrigin origin() {
            return new ClientOrigin("127.0.0.1:1", true, "");
        }

        @Override
        public Future<?> later(long millis, Runnable task) {
            return loop.schedule(task, millis, TimeUnit.MILLISECONDS);
        }
    }

    @AfterEach
    void stop() throws Exception {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
    }

    private static ByteBuf text(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
    }

    /** Until nothing is in flight. */
    private void settle() throws Exception {
        for (int i = 0; i < PIECES_MAX; i++) {
            loop.submit(() -> {}).get();
        }
    }

    @Test
    void a_blocked_client_is_not_read_until_it_is_served() throws Exception {
        there.start(_ -> true);
        here.start(_ -> false);
        ClientHandler passed =
                loop.submit(() -> here.pass(OWNER, 0, client, Caller.ANONYMOUS)).get();
        loop.submit(() -> passed.receive(text("BLPOP list 0\r\n"))).get();
        settle();
        int pieces = 0;
        while (client.observed && pieces < PIECES_MAX) {
            loop.submit(() -> passed.receive(text(PING.repeat(PINGS_AT_ONCE)))).get();
            settle();
            pieces++;
        }
        assertThat(pieces).isBetween(2, PIECES_MAX - 1);
        assertThat(client.received).isZero();

        loop.submit(() -> {
                    cache.run(cache.connect(new DiscardingOutlet()), new byte[][] {
                        "rpush".getBytes(StandardCharsets.US_ASCII), "list".getBytes(StandardCharsets.US_ASCII), {'a'}
                    });
                    cache.flush();
                })
                .get();
        long all = "*2\r\n$4\r\nlist\r\n$1\r\na\r\n".length() + (long) pieces * PINGS_AT_ONCE * PONG.length();
        for (int i = 0; i < PIECES_MAX && client.received < all; i++) {
            settle();
        }
        assertThat(client.received).isEqualTo(all);
        assertThat(client.observed).isTrue();
    }

    @Test
    void a_client_that_arrives_before_the_primary_serves_is_served_afterwards() throws Exception {
        AtomicBoolean serves = new AtomicBoolean();
        there.start(_ -> serves.get());
        here.start(_ -> false);
        loop.submit(() -> here.pass(OWNER, 0, client, Caller.ANONYMOUS).receive(text(PING)))
                .get();
        settle();

        loop.submit(() -> {
                    serves.set(true);
                    there.closeAll(0);
                })
                .get();

        Await.await(
                true,
                () -> loop.submit(() -> client.received > 0 || client.closed)
                        .syncUninterruptibly()
                        .getNow());
        assertThat(client.received).isEqualTo(PONG.length());
    }

    @Test
    void a_client_of_a_node_that_does_not_become_the_primary_is_disconnected() throws Exception {
        there.start(_ -> false);
        here.start(_ -> false);

        loop.submit(() -> here.pass(OWNER, 0, client, Caller.ANONYMOUS).receive(text(PING)))
                .get();

        Await.await(true, () -> client.closed);
        assertThat(client.received).isZero();
    }

    @Test
    void the_input_of_a_client_that_waits_for_the_primary_counts_as_client_memory_until_it_leaves() throws Exception {
        there.start(_ -> false);
        here.start(_ -> false);
        String pings = PING.repeat(PINGS_AT_ONCE);
        ClientHandler passed =
                loop.submit(() -> here.pass(OWNER, 0, client, Caller.ANONYMOUS)).get();

        loop.submit(() -> passed.receive(text(pings))).get();
        settle();
        assertThat(around.clientMemory().used()).isEqualTo(pings.length());

        loop.submit(passed::end).get();
        settle();
        assertThat(around.clientMemory().used()).isZero();
    }
}

package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import meridian.access.Caller;
import meridian.base.Machine;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;

/** The memory that sessions retain. */
class SessionTest {
    private final Cache cache = new Cache(
            Commands.table(),
            new Settings(64 << 20, Eviction.ALLKEYS_LFU),
            AccessRules.NONE,
            Machine.clock(),
            new SeededRandomness(1));
    private final CacheCluster.Around around =
            new CacheCluster.Around(cache.commands(), AccessRules.NONE, 1 << 20, new ClientMemory(64 << 20));
    private final List<Future<?>> timers = new ArrayList<>();

    private Session request(String command) {
        Session session = new Session(cache, new StoppedLine(timers), around, Caller.ANONYMOUS);
        session.receive(Unpooled.copiedBuffer(command + "\r\n", StandardCharsets.US_ASCII));
        session.run();
        return session;
    }

    @Test
    void timers_are_cancelled_when_the_client_is_unblocked() {
        Session gone = request("blpop one 1000");
        request("blpop other 1000");
        assertThat(timers).extracting(Future::isCancelled).containsExactly(false, false);
        gone.end();
        assertThat(timers).extracting(Future::isCancelled).containsExactly(true, false);
        request("rpush other here");
        assertThat(timers).extracting(Future::isCancelled).containsExactly(true, true);
    }

    @Test
    void memory_stays_bounded_while_the_threads_of_evicted_clients_are_busy() {
        long limit = 10 << 20;
        ClientMemory memory = new ClientMemory(limit);
        AtomicLong allocated = new AtomicLong();
        for (int i = 0; i < 100; i++) {
            // Each is smaller than the earlier ones, so it is never the largest.
            long bytes = limit / 10 - i;
            allocated.addAndGet(bytes);
            memory.open(() -> allocated.addAndGet(-bytes), new StoppedLine(timers))
                    .update(bytes);
        }
        assertThat(allocated).hasValueLessThan(2 * limit);
    }
}

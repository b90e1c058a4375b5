package meridian.edge.proxy;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.server.HttpDate;

/**
 * State shared by all connections of one event loop.
 *
 * @param plans supplies the latest snapshot; a request keeps the one it started with
 * @param underWay requests in flight on all loops
 * @param draining true once clients should send their next request elsewhere
 */
record LoopContext(
        EventLoop events,
        Supplier<ConfigSnapshot> plans,
        OriginPool origins,
        Deadlines deadlines,
        BooleanSupplier draining,
        HttpDate date,
        LongAdder underWay,
        ClientMemory memory) {
    void execute(Runnable task) {
        events.execute(task);
    }

    void schedule(Duration after, Runnable task) {
        events.schedule(task, after.toNanos(), TimeUnit.NANOSECONDS);
    }

    ConfigSnapshot snapshot() {
        return plans.get();
    }

    boolean isDraining() {
        return draining.getAsBoolean();
    }
}

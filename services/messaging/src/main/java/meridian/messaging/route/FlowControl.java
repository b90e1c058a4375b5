package meridian.messaging.route;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Flushes each receiver once per batch of input, and pauses the publisher while one of them is congested. */
public final class FlowControl {
    private final EventLoop loop;
    private final Queue<Sink> written = new ArrayDeque<>();

    /** A queue of outgoing messages. */
    public interface Sink {
        void flush();

        /** Returns for how long it may pause a publisher, in milliseconds; 0 unless it is congested. */
        int stallMillis();
    }

    public FlowControl(EventLoop loop) {
        this.loop = loop;
    }

    public EventLoop loop() {
        return loop;
    }

    /** A sink calls it with its first write after a flush. */
    public void written(Sink sink) {
        written.add(sink);
    }

    /** Ends a batch. The result completes when the publisher may continue, which is usually at once. */
    public CompletableFuture<Boolean> flush() {
        List<Sink> congested = new ArrayList<>();
        for (Sink sink = written.poll(); sink != null; sink = written.poll()) {
            sink.flush();
            if (sink.stallMillis() > 0) {
                congested.add(sink);
            }
        }
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        poll(congested, 0, resumed);
        return resumed;
    }

    private void poll(List<Sink> congested, int waited, CompletableFuture<Boolean> resumed) {
        congested.removeIf(sink -> sink.stallMillis() <= waited);
        if (congested.isEmpty()) {
            resumed.complete(true);
        } else {
            int pause = 1 + waited / 8;
            loop.schedule(() -> poll(congested, waited + pause, resumed), pause, TimeUnit.MILLISECONDS);
        }
    }

    /** Runs a batch on the messaging thread, unless that has stopped. Any thread may call it. */
    public CompletableFuture<Boolean> submit(Runnable batch) {
        return call(() -> {
            batch.run();
            return true;
        });
    }

    /** Runs a batch like {@link #submit}, and returns its result. */
    public <T> CompletableFuture<T> call(Supplier<T> batch) {
        return CompletableFuture.completedFuture(true)
                .thenComposeAsync(
                        _ -> {
                            T result = batch.get();
                            return flush().thenApply(_ -> result);
                        },
                        loop);
    }
}

package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import meridian.cache.engine.ClientOrigin;

/** A connection that discards its replies, and for which no time passes. */
final class StoppedLine implements Session.Line {
    private final List<Future<?>> timers;

    /** @param timers receives the timers that the session starts */
    StoppedLine(List<Future<?>> timers) {
        this.timers = timers;
    }

    @Override
    public void send(ByteBuf replies) {
        replies.release();
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void listen(boolean on) {}

    @Override
    public void close() {}

    @Override
    public ClientOrigin origin() {
        return new ClientOrigin("127.0.0.1:1", true, "");
    }

    @Override
    public Future<?> later(long millis, Runnable task) {
        Future<?> timer = new CompletableFuture<>();
        if (millis > 0) {
            timers.add(timer);
        }
        return timer;
    }
}

package meridian.cache.engine;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** An outlet that discards replies. */
public final class DiscardingOutlet implements Client.Outlet {
    @Override
    public ByteBuf buffer() {
        return Unpooled.buffer(0, Reply.BYTES_MAX);
    }

    @Override
    public void flush() {
        // Replies are discarded.
    }

    @Override
    public void resume() {
        // There is nothing to resume.
    }

    @Override
    public Future<?> later(long millis, Runnable task) {
        // Nothing waits there.
        return new CompletableFuture<>();
    }

    @Override
    public void close() {
        // There is no connection.
    }

    @Override
    public ClientOrigin origin() {
        return new ClientOrigin("", true, "");
    }
}

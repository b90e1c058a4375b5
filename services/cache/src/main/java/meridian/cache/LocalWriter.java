package meridian.cache;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.Session;
import meridian.component.CacheWriter;
import meridian.server.Refusal;

/** Sends {@code SET} and {@code DEL} through a session within the node, which routes and authorizes them as a client's. */
record LocalWriter(CacheCluster cluster, EventLoop loop) implements CacheWriter {
    private static final long TIMEOUT_SECONDS = 10;
    private static final long RETRY_MILLIS = 50;

    @Override
    public void write(Caller caller, Map<String, Optional<String>> values, Optional<Duration> timeToLive) {
        StringBuilder commands = new StringBuilder();
        values.forEach((key, value) -> {
            List<String> words = new ArrayList<>(List.of(value.isPresent() ? "SET" : "DEL", key));
            value.ifPresent(words::add);
            value.flatMap(_ -> timeToLive).ifPresent(ttl -> words.addAll(List.of("PX", Long.toString(ttl.toMillis()))));
            commands.append('*').append(words.size()).append("\r\n");
            words.forEach(word -> commands.append('$')
                    .append(Bytes.utf8(word).length())
                    .append("\r\n")
                    .append(word)
                    .append("\r\n"));
        });
        Batch batch = new Batch(values.size());
        loop.execute(() -> batch.open(caller, Bytes.utf8(commands.toString())));
        String error = batch.error
                .completeOnTimeout("timeout", TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        if (!error.isEmpty()) {
            throw new Refusal("Failed to write to the cache: " + error);
        }
    }

    /** Each reply to these commands is one line. */
    private final class Batch implements Session.Line {
        final CompletableFuture<String> error = new CompletableFuture<>();
        private final StringBuilder line = new StringBuilder();
        private int pending;

        Batch(int commands) {
            pending = commands;
        }

        void open(Caller caller, Bytes commands) {
            if (error.isDone()) {
                return;
            }
            cluster.use();
            cluster.open(this, caller)
                    .ifPresentOrElse(
                            session -> {
                                error.thenRunAsync(session::end, loop);
                                session.receive(Unpooled.wrappedBuffer(commands.array()));
                                session.run();
                            },
                            () -> later(RETRY_MILLIS, () -> open(caller, commands)));
        }

        @Override
        public void send(ByteBuf replies) {
            while (replies.isReadable()) {
                char next = (char) replies.readUnsignedByte();
                line.append(next);
                if (next == '\n') {
                    boolean failed = line.charAt(0) == '-';
                    if (failed || --pending == 0) {
                        error.complete(failed ? line.substring(1).strip() : "");
                    }
                    line.setLength(0);
                }
            }
            replies.release();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void listen(boolean on) {
            // All commands have been passed already.
        }

        @Override
        public Future<?> later(long millis, Runnable task) {
            return loop.schedule(task, millis, TimeUnit.MILLISECONDS);
        }

        @Override
        public void close() {
            error.complete("the session was closed");
        }

        @Override
        public String address() {
            return "127.0.0.1:0";
        }

        @Override
        public boolean isLocal() {
            return true;
        }
    }
}

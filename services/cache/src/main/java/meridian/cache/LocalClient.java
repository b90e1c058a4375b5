package meridian.cache;

import static meridian.server.Refusal.Code.REFUSED;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.cache.cli.RespClient;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.Session;
import meridian.cache.engine.ClientOrigin;
import meridian.server.Refusal;

/** Sends commands through a session within the node, which routes and authorizes them as a client's. */
record LocalClient(CacheCluster cluster, EventLoop loop, int replyBytesMax) {
    private static final long TIMEOUT_SECONDS = 10;
    private static final long RETRY_MILLIS = 50;
    private static final int REPLY_BYTES_MAX = 4 << 20;

    LocalClient(CacheCluster cluster, EventLoop loop) {
        this(cluster, loop, REPLY_BYTES_MAX);
    }

    /** With one character per byte. */
    static String word(String text) {
        return new String(Bytes.utf8(text).array(), StandardCharsets.ISO_8859_1);
    }

    /** Commands and replies are those of {@link RespClient}. */
    List<Object> execute(Caller caller, List<List<String>> commands) {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        commands.forEach(command -> request.writeBytes(RespClient.encode(command)));
        request.writeBytes(RespClient.encode(List.of("QUIT")));
        Batch batch = new Batch();
        loop.execute(() -> batch.open(caller, Bytes.wrap(request.toByteArray())));
        String error = batch.error
                .completeOnTimeout("timeout", TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        if (!error.isEmpty()) {
            throw new Refusal(REFUSED, "A request to the cache failed: " + error);
        }
        try {
            InputStream replies = new ByteArrayInputStream(batch.received.toByteArray());
            return commands.stream().map(_ -> RespClient.read(replies)).toList();
        } catch (UncheckedIOException e) {
            throw new Refusal(REFUSED, "A request to the cache failed: the session was closed", e);
        }
    }

    /** Collects the replies until the session is closed. */
    private final class Batch implements Session.Line {
        final CompletableFuture<String> error = new CompletableFuture<>();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();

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
            if (replies.readableBytes() > replyBytesMax - received.size()) {
                error.complete("the replies exceed " + Formats.bytes(replyBytesMax));
            } else {
                received.writeBytes(ByteBufUtil.getBytes(replies));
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
            error.complete("");
        }

        @Override
        public ClientOrigin origin() {
            return new ClientOrigin("127.0.0.1:0", true, "");
        }
    }
}

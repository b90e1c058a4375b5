package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.edge.cache.CacheRequest;
import meridian.edge.route.Action;
import meridian.edge.service.Service;
import org.jspecify.annotations.Nullable;

/** Serves a request of another node's gateway, and buffers the response until that one reads it. */
final class HopServer extends InternalClient {
    /** A chunk costs a round trip between regions, so it is worth waiting this long for more of the response. */
    private static final Duration LINGER = Duration.ofMillis(5);

    private final LoopContext loop;
    private final Runnable onEnd;

    // Used on the event loop.
    private final ByteArrayOutputStream data = new ByteArrayOutputStream();
    private @Nullable Exchange exchange;
    private Deadlines.@Nullable Deadline deadline;
    private @Nullable CompletableFuture<HopMessage.Chunk> reading;
    private @Nullable HttpResponse head;
    private HttpHeaders trailers = EmptyHttpHeaders.INSTANCE;
    private HopMessage.Next next = HopMessage.Next.MORE;
    private Duration idleMax = Duration.ZERO;
    private int window;
    private boolean isLingering;

    HopServer(LoopContext loop, Runnable onEnd) {
        this.loop = loop;
        this.onEnd = onEnd;
    }

    /** For any thread, as {@link #read} and {@link #cancel} are. */
    CompletableFuture<HopMessage.Chunk> open(HopMessage.Open open) {
        CompletableFuture<HopMessage.Chunk> first = new CompletableFuture<>();
        loop.execute(() -> {
            deadline = loop.deadlines().begin(this::timeUp);
            await(first, open.window());
            begin(open);
        });
        return first;
    }

    private void begin(HopMessage.Open open) {
        ConfigSnapshot snapshot = loop.snapshot();
        Optional<RouteMatch> match = snapshot.find(open.route());
        Service service = snapshot.services().get(open.service());
        if (match.isEmpty() || service == null || loop.isDraining()) {
            finish(HopMessage.Next.REFUSED);
            return;
        }
        idleMax = service.config().timeouts().idle();
        Exchange begun = new Exchange(Exchange.Source.GATEWAY, this, loop, snapshot, open.request(), match.get());
        exchange = begun;
        begun.content(
                new DefaultLastHttpContent(Unpooled.wrappedBuffer(open.body().array())));
        if (begun.isOver()) {
            return;
        }
        Action action = new Action.ToService(open.service());
        CacheRequest lookup = open.lookup();
        if (lookup == null) {
            begun.forward(action);
        } else if (snapshot.cache().orElseThrow().progress().applied().orElse(-1) < open.purges()) {
            // The sender would store a response that it has already purged.
            CacheHandler.bypass(begun, action, CacheStatus.bypass("bypass", "catching-up"));
        } else {
            begun.handleWith(new CacheHandler(begun, action, open.request(), lookup));
        }
    }

    CompletableFuture<HopMessage.Chunk> read(int newWindow) {
        CompletableFuture<HopMessage.Chunk> chunk = new CompletableFuture<>();
        loop.execute(() -> {
            await(chunk, newWindow);
            if (next != HopMessage.Next.MORE || head != null || data.size() > 0) {
                send();
            }
        });
        return chunk;
    }

    private void await(CompletableFuture<HopMessage.Chunk> chunk, int newWindow) {
        reading = chunk;
        window = newWindow;
        Objects.requireNonNull(deadline).in(Tiers.POLL_MAX);
    }

    private void send() {
        CompletableFuture<HopMessage.Chunk> chunk = reading;
        if (chunk == null) {
            return;
        }
        reading = null;
        chunk.complete(new HopMessage.Chunk(head, Bytes.wrap(data.toByteArray()), next, trailers));
        head = null;
        data.reset();
        if (next != HopMessage.Next.MORE) {
            stop();
            return;
        }
        Objects.requireNonNull(deadline).in(idleMax);
        loop.execute(() -> {
            if (exchange != null && !exchange.isOver() && isWritable()) {
                exchange.clientWritable();
            }
        });
    }

    private void timeUp() {
        if (reading == null) {
            stop();
        } else {
            send();
        }
    }

    void cancel() {
        loop.execute(() -> {
            finish(HopMessage.Next.ABORT);
            stop();
        });
    }

    private void finish(HopMessage.Next how) {
        next = how;
        send();
    }

    private void stop() {
        next = HopMessage.Next.ABORT;
        Objects.requireNonNull(deadline).stop();
        onEnd.run();
        if (exchange != null) {
            exchange.clientLeft();
        }
    }

    @Override
    void head(HttpResponse response, boolean isLocal) {
        head = response;
    }

    @Override
    void content(ByteBuf part) {
        data.writeBytes(ByteBufUtil.getBytes(part));
    }

    @Override
    public void flush() {
        if (!isWritable()) {
            send();
        } else if (!isLingering) {
            isLingering = true;
            loop.schedule(LINGER, () -> {
                isLingering = false;
                if (head != null || data.size() > 0) {
                    send();
                }
            });
        }
    }

    @Override
    void end(HttpHeaders newTrailers) {
        trailers = newTrailers;
        finish(HopMessage.Next.END);
    }

    @Override
    public void abort() {
        finish(HopMessage.Next.ABORT);
    }

    @Override
    public boolean isWritable() {
        return data.size() < window;
    }
}

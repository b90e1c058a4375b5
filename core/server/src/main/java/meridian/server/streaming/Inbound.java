package meridian.server.streaming;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import meridian.server.Tasks;

/** The received but unread data of a connection. */
final class Inbound extends ChannelInboundHandlerAdapter {
    private static final int UNREAD_MAX = 512 << 10;

    /** Until the body is read: all connections together must fit into memory. */
    private static final int UNASKED_MAX = 32 << 10;

    private static final int MESSAGE_BYTES = 4 << 10;
    private static final int IDLE_SECONDS = 60;
    private static final int PIPELINED_MAX = 4;
    private static final int LINGER_SECONDS = 5;

    final Channel channel;
    private final Executor threads;
    private final BiConsumer<Inbound, HttpRequest> serve;
    private final Queue<Object> messages = new ConcurrentLinkedQueue<>();
    private final Semaphore arrivals = new Semaphore(0);
    private final AtomicInteger unread = new AtomicInteger();
    private volatile int unreadMax = UNASKED_MAX;

    // Confined to the event loop.
    private boolean busy;
    private int pipelined;
    private volatile boolean closing;
    private Future<?> timer;

    Inbound(Channel channel, Executor threads, BiConsumer<Inbound, HttpRequest> serve) {
        this.channel = channel;
        this.threads = threads;
        this.serve = serve;
        this.timer = closeAfter(IDLE_SECONDS);
    }

    private Future<?> closeAfter(int seconds) {
        return channel.eventLoop().schedule(() -> channel.close(), seconds, TimeUnit.SECONDS);
    }

    private static int cost(Object message) {
        return MESSAGE_BYTES
                + (message instanceof HttpContent piece ? piece.content().readableBytes() : 0);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (closing) {
            ReferenceCountUtil.release(message);
            return;
        }
        unread.addAndGet(cost(message));
        messages.add(message);
        arrivals.release();
        dispatch();
        throttle();
        if (message instanceof HttpRequest && ++pipelined > PIPELINED_MAX) {
            context.close();
            drop();
        }
    }

    private void throttle() {
        channel.config().setAutoRead(closing || unread.get() < unreadMax);
        // The reader may have consumed everything without resuming reads.
        if (unread.get() < unreadMax) {
            channel.config().setAutoRead(true);
        }
    }

    private void dispatch() {
        if (!busy && arrivals.tryAcquire() && messages.poll() instanceof HttpRequest head) {
            busy = true;
            pipelined--;
            unread.addAndGet(-cost(head));
            timer.cancel(false);
            try {
                threads.execute(() -> serve.accept(this, head));
            } catch (RejectedExecutionException _) {
                channel.close();
            }
        }
    }

    /** For the serving thread, which must release it. */
    HttpContent take(MinDataRate pace) throws IOException {
        unreadMax = UNREAD_MAX;
        pace.await(nanos -> arrivals.tryAcquire(nanos, TimeUnit.NANOSECONDS));
        if (!(messages.poll() instanceof HttpContent piece)) {
            throw new EOFException("the connection has ended");
        }
        if (unread.addAndGet(-cost(piece)) < UNREAD_MAX / 2 && !channel.config().isAutoRead()) {
            channel.eventLoop().execute(this::throttle);
        }
        return piece;
    }

    /**
     * Without keep-alive, further input is discarded for a while: a reset would lose the response for a client that is
     * still sending.
     */
    void served(boolean keep, ChannelFuture written) {
        unreadMax = UNASKED_MAX;
        channel.eventLoop().execute(() -> {
            if (!channel.isActive()) {
                return;
            }
            timer = closeAfter(keep ? IDLE_SECONDS : LINGER_SECONDS);
            if (keep) {
                written.addListener(_ -> {
                    busy = false;
                    dispatch();
                    throttle();
                });
            } else {
                drop();
                throttle();
            }
        });
    }

    private void drop() {
        closing = true;
        for (Object message = messages.poll(); message != null; message = messages.poll()) {
            ReferenceCountUtil.release(message);
        }
    }

    boolean isDropped() {
        return closing;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        timer.cancel(false);
        drop();
        arrivals.release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        context.close();
    }
}

package meridian.server;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;

/** One server's sockets and timers on the process's event loops, which are all closed with it. */
public final class Sockets implements AutoCloseable {
    private static final int ACCEPTS_PER_TURN = 64;
    private static final long CLOSING_SECONDS_MAX = 5;

    private final EventLoops loops;
    private final boolean alone;
    private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final Queue<Future<?>> timers = new ConcurrentLinkedQueue<>();

    private Sockets(EventLoops loops, boolean alone) {
        this.loops = loops;
        this.alone = alone;
    }

    public static Sockets on(EventLoops loops) {
        return new Sockets(loops, false);
    }

    /** For a standalone server: it owns the event loops, and closes them. */
    public static Sockets alone(int threads, EventLoops.Io io) {
        return new Sockets(EventLoops.start(threads, io), true);
    }

    /** As above, with as many threads as suit the machine. */
    public static Sockets alone() {
        return alone(0, EventLoops.Io.AUTO);
    }

    public EventLoops loops() {
        return loops;
    }

    /** Registers the channel to be closed with the others. */
    public void keep(Channel channel) {
        channels.add(channel);
    }

    /** @param connection initializes each accepted channel; shared by all, so usually a {@link ChannelInitializer} */
    public ServerBootstrap server(ChannelHandler connection) {
        return new ServerBootstrap()
                .group(loops.group())
                .channel(loops.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        keep(channel);
                        channel.pipeline().addLast(connection);
                    }
                });
    }

    /**
     * Returns a server that accepts many connections in one turn of its loop. On epoll, Netty otherwise accepts only one,
     * so that new connections to an overloaded loop can wait for minutes. It does not suit a port with a low {@link
     * ConnectionLimit}, which would evict the connections of a burst that could have waited in the kernel's queue.
     */
    public ServerBootstrap serverForBursts(ChannelHandler connection) {
        return server(connection)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new ServerChannelRecvByteBufAllocator()
                                .respectMaybeMoreData(false)
                                .maxMessagesPerRead(ACCEPTS_PER_TURN));
    }

    /** @throws UncheckedIOException if the port cannot be bound */
    public Channel listen(ServerBootstrap server, Address address) {
        ChannelFuture bound = server.bind(new InetSocketAddress(address.host(), address.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new UncheckedIOException(
                    "cannot listen on " + address + ": " + bound.cause().getMessage(), new IOException(bound.cause()));
        }
        keep(bound.channel());
        return bound.channel();
    }

    /** For outbound connections on the given loop; it lacks a handler. */
    public Bootstrap client(EventLoop loop) {
        return new Bootstrap().group(loop).channelFactory(() -> kept(loops.newClient()));
    }

    /** For UDP sockets on the given loop; it lacks a handler. */
    public Bootstrap datagrams(EventLoop loop) {
        return new Bootstrap().group(loop).channelFactory(() -> kept(loops.newDatagrams()));
    }

    /** A new channel can be closed only once it has its event loop, which is when an initializer runs. */
    private <C extends Channel> C kept(C channel) {
        channel.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel registered) {
                keep(registered);
            }
        });
        return channel;
    }

    /** Runs a task periodically on one of the loops, after an initial delay; continues after a failure. */
    public void every(Duration pause, Runnable task) {
        every(loops.next(), pause, task);
    }

    public void every(EventLoop loop, Duration pause, Runnable task) {
        Runnable careful = () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                Tasks.failed("A periodic task", e);
            }
        };
        timers.add(loop.scheduleWithFixedDelay(careful, pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Closes all current and future channels. Blocks until done, so it must not be called on an event loop. */
    public void closeAll() {
        timers.forEach(timer -> timer.cancel(false));
        channels.close().awaitUninterruptibly(CLOSING_SECONDS_MAX, TimeUnit.SECONDS);
        // Close listeners run on the channel's loop, possibly after us: wait for them too.
        loops.all().stream()
                .filter(loop -> !loop.isShuttingDown())
                .forEach(loop -> loop.submit(() -> {}).awaitUninterruptibly(CLOSING_SECONDS_MAX, TimeUnit.SECONDS));
    }

    /** As above, and stops the event loops if it owns them. */
    @Override
    public void close() {
        closeAll();
        if (alone) {
            loops.close();
        }
    }
}

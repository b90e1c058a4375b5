package meridian.server;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The event loops for all connections of a process. Nothing that blocks may run on them. Each server has its own {@link
 * Sockets} there.
 */
public final class EventLoops implements AutoCloseable {
    private static final long CLOSING_SECONDS_MAX = 5;

    private final Kernel kernel;
    private final EventLoopGroup group;

    private EventLoops(int threads, Kernel kernel) {
        this.kernel = kernel;
        this.group = new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory("loop", true), kernel.io);
    }

    /** The Netty transport. Not io_uring: in Netty 4.2.21 it corrupts the native heap, even in a plain echo server. */
    public enum Io {
        /** The fastest reliable one here: epoll on Linux, otherwise Java NIO. */
        AUTO,
        EPOLL,
        NIO
    }

    /**
     * An I/O multiplexer and its channel classes.
     *
     * @param userTimeout the TCP_USER_TIMEOUT option, if supported
     */
    private record Kernel(
            IoHandlerFactory io,
            Class<? extends ServerSocketChannel> server,
            Supplier<SocketChannel> client,
            Supplier<DatagramChannel> datagrams,
            Supplier<ServerChannel> unixServer,
            Supplier<Channel> unixClient,
            Function<String, SocketAddress> unixAddress,
            @Nullable ChannelOption<Integer> userTimeout) {
        static Kernel of(Io io) {
            return switch (io) {
                case AUTO -> Epoll.isAvailable() ? epoll() : nio();
                case EPOLL -> {
                    Throwable cause = Epoll.unavailabilityCause();
                    if (cause != null) {
                        throw new IllegalArgumentException(
                                "this machine has no epoll: set io to auto (" + cause.getMessage() + ")", cause);
                    }
                    yield epoll();
                }
                case NIO -> nio();
            };
        }

        private static Kernel epoll() {
            return new Kernel(
                    EpollIoHandler.newFactory(),
                    EpollServerSocketChannel.class,
                    EpollSocketChannel::new,
                    EpollDatagramChannel::new,
                    EpollServerDomainSocketChannel::new,
                    EpollDomainSocketChannel::new,
                    DomainSocketAddress::new,
                    EpollChannelOption.TCP_USER_TIMEOUT);
        }

        private static Kernel nio() {
            return new Kernel(
                    NioIoHandler.newFactory(),
                    NioServerSocketChannel.class,
                    NioSocketChannel::new,
                    NioDatagramChannel::new,
                    NioServerDomainSocketChannel::new,
                    NioDomainSocketChannel::new,
                    UnixDomainSocketAddress::of,
                    null);
        }
    }

    /**
     * @param threads 0 for one per processor
     * @throws IllegalArgumentException if this machine does not support the transport
     */
    public static EventLoops start(int threads, Io io) {
        return new EventLoops(threads == 0 ? Runtime.getRuntime().availableProcessors() : threads, Kernel.of(io));
    }

    public EventLoopGroup group() {
        return group;
    }

    public EventLoop next() {
        return group.next();
    }

    public List<EventLoop> all() {
        List<EventLoop> all = new ArrayList<>();
        for (EventExecutor loop : group) {
            all.add((EventLoop) loop);
        }
        return all;
    }

    /** Returns the loop that runs the caller, so that what belongs to a connection stays on the connection's thread. */
    public EventLoop current() {
        for (EventExecutor loop : group) {
            if (loop.inEventLoop()) {
                return (EventLoop) loop;
            }
        }
        return group.next();
    }

    public Class<? extends ServerSocketChannel> serverChannel() {
        return kernel.server;
    }

    public SocketChannel newClient() {
        return kernel.client.get();
    }

    /** Listens on a Unix domain socket. Accepted channels do not read until they are told to. */
    public ChannelFuture listen(Path socket, ChannelHandler connection) {
        ChannelFactory<ServerChannel> channels = kernel.unixServer::get;
        return new ServerBootstrap()
                .group(group)
                .channelFactory(channels)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(connection)
                .bind(kernel.unixAddress.apply(socket.toString()));
    }

    /** Connects to a Unix domain socket, or to a TCP address that is resolved. */
    public ChannelFuture connect(SocketAddress address, EventLoop loop, ChannelHandler handler) {
        Bootstrap bootstrap = new Bootstrap().group(loop).disableResolver().handler(handler);
        if (address instanceof UnixDomainSocketAddress unix) {
            ChannelFactory<Channel> channels = kernel.unixClient::get;
            return bootstrap
                    .channelFactory(channels)
                    .connect(kernel.unixAddress.apply(unix.getPath().toString()));
        }
        ChannelFactory<Channel> channels = kernel.client::get;
        return bootstrap.channelFactory(channels).connect(address);
    }

    public DatagramChannel newDatagrams() {
        return kernel.datagrams.get();
    }

    /** Returns the socket option that limits how many milliseconds data may stay unacknowledged, if the kernel supports it. */
    public Optional<ChannelOption<Integer>> userTimeout() {
        return Optional.ofNullable(kernel.userTimeout);
    }

    /** Returns whether several sockets can share a port, with the kernel balancing between them. */
    public boolean sharesPorts() {
        return kernel.userTimeout != null;
    }

    /** Stops the threads. Close their sockets first. */
    @Override
    public void close() {
        group.shutdownGracefully(0, CLOSING_SECONDS_MAX, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSING_SECONDS_MAX, TimeUnit.SECONDS);
    }
}

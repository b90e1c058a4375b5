package meridian.edge.socket;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.unix.UnixChannelOption;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import meridian.base.Address;

/** The sockets that listen on one port. */
record ListeningSockets(List<Channel> sockets) implements AutoCloseable {
    ListeningSockets {
        sockets = List.copyOf(sockets);
    }

    /**
     * One socket, whose connections are assigned to the loops round robin. With one per loop the kernel would assign
     * them by hash, which leaves loops idle if a few connections carry most traffic.
     *
     * @throws IllegalArgumentException if the address cannot be bound
     */
    static ListeningSockets ofConnections(Address address, ServerBootstrap server) {
        try {
            return new ListeningSockets(List.of(bind(server, wanted(address))));
        } catch (IOException e) {
            throw taken(address, e);
        }
    }

    /**
     * One socket per loop, if the kernel can spread datagrams over them: a client's all arrive at the same one.
     *
     * @throws IllegalArgumentException if the address cannot be bound
     */
    static ListeningSockets ofDatagrams(Loops loops, Address address, Function<EventLoop, Bootstrap> sockets) {
        List<Channel> bound = new ArrayList<>();
        try {
            if (!loops.sharesPorts()) {
                return new ListeningSockets(
                        List.of(bind(sockets.apply(loops.all().getFirst()), wanted(address))));
            }
            requireUnbound(wanted(address));
            for (EventLoop loop : loops.all()) {
                Bootstrap socket = sockets.apply(loop).option(UnixChannelOption.SO_REUSEPORT, true);
                bound.add(bind(socket, bound.isEmpty() ? wanted(address) : address(bound)));
            }
            return new ListeningSockets(bound);
        } catch (IOException e) {
            close(bound);
            throw taken(address, e);
        }
    }

    /** @throws IllegalArgumentException if the address cannot be bound */
    static Channel ofOneDatagramSocket(Address address, Bootstrap socket) {
        try {
            return bind(socket, wanted(address));
        } catch (IOException e) {
            throw taken(address, e);
        }
    }

    /** With SO_REUSEPORT the port could be shared with another process, which would take part of the traffic. */
    private static void requireUnbound(InetSocketAddress address) throws IOException {
        new DatagramSocket(address).close();
    }

    private static InetSocketAddress wanted(Address address) {
        return new InetSocketAddress(address.host(), address.port());
    }

    private static Channel bind(AbstractBootstrap<?, ?> socket, InetSocketAddress address) throws IOException {
        ChannelFuture bound = socket.bind(address).awaitUninterruptibly();
        if (bound.cause() != null) {
            throw new BindException(bound.cause().getMessage());
        }
        return bound.channel();
    }

    private static IllegalArgumentException taken(Address address, IOException cause) {
        return new IllegalArgumentException(
                "cannot listen on " + address + ": " + cause.getMessage()
                        + "; stop the process that has the port, or choose another address",
                cause);
    }

    /** With the port that the kernel chose if the configured one is 0. */
    InetSocketAddress address() {
        return address(sockets);
    }

    private static InetSocketAddress address(List<Channel> sockets) {
        return (InetSocketAddress) sockets.getFirst().localAddress();
    }

    @Override
    public void close() {
        close(sockets);
    }

    private static void close(List<Channel> sockets) {
        sockets.stream().map(Channel::close).toList().forEach(ChannelFuture::awaitUninterruptibly);
    }
}

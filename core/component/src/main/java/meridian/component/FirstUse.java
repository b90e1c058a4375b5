package meridian.component;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import meridian.base.Address;
import meridian.cluster.Jobs;
import meridian.server.Listener;
import meridian.server.PortConfig;
import meridian.server.RelayHandler;
import meridian.server.Sockets;
import meridian.server.Tasks;

/** Holds the client ports of a child process that starts at its first use. The connections that wait for it are then relayed to it. */
public final class FirstUse implements AutoCloseable {
    public static final byte TLS_HANDSHAKE = 0x16;
    private static final int CONNECTIONS_MAX = 512;
    private static final long POLL_MILLIS = 20;

    private final List<Listener> ports = new ArrayList<>();
    private final NodeContext node;
    private final Sockets relays;
    private final Duration waitMax;
    private final Runnable start;
    private volatile boolean handedOver;

    /** @param start starts the process. It is called for each waiting connection, and must not block */
    public FirstUse(NodeContext node, Duration waitMax, Runnable start) {
        this.node = node;
        this.relays = Sockets.on(node.loops());
        this.waitMax = waitMax;
        this.start = start;
    }

    public void hold(Address address, Function<Listener.Client, Waiting> connection) {
        try {
            ports.add(node.listeners().bind(new PortConfig(address, Optional.empty()), CONNECTIONS_MAX));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        ports.getLast().accept(client -> client.channel().pipeline().addLast(connection.apply(client)));
    }

    /** Returns whether another process has one of the ports. */
    public boolean isBlocked() {
        return ports.stream().anyMatch(each -> each.bindError().isPresent());
    }

    /** Lets the child bind the ports too. Call it late: while they are shared, a conflict with another process may go unnoticed. */
    public void share() {
        ports.forEach(Listener::share);
    }

    /**
     * Gives up the ports, and relays the waiting connections.
     *
     * @param bind makes the child bind the ports, unless it shares them already
     */
    public void handOver(Jobs.Task bind) throws InterruptedException, ExecutionException {
        ports.forEach(Listener::unbind);
        bind.run();
        handedOver = true;
    }

    @Override
    public void close() {
        ports.forEach(Listener::close);
        relays.close();
    }

    /** A connection that arrived before the process was ready. */
    public abstract static class Waiting extends ChannelInboundHandlerAdapter {
        protected final Channel channel;

        /** The bytes that the process will get first. */
        protected final ByteBuf received = Unpooled.buffer();

        private final FirstUse owner;
        private final Listener.Client client;
        private boolean admitted;

        protected Waiting(FirstUse owner, Listener.Client client) {
            this.owner = owner;
            this.client = client;
            this.channel = client.channel();
        }

        /** Returns whether this client may start the process. A port scan, or an HTTP request from a web page, must not. */
        protected abstract boolean admits(InetAddress remote, byte firstByte);

        /** Called when bytes were received, unless reading is paused. It responds itself, or calls {@link #awaitProcess}. */
        protected abstract void onData();

        @Override
        public final void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf data = (ByteBuf) message;
            received.writeBytes(data);
            data.release();
            admitted = admitted || admits(remote(), received.getByte(0));
            if (!admitted) {
                channel.close();
            } else if (channel.config().isAutoRead()) {
                client.slot().requested();
                onData();
            }
        }

        private InetAddress remote() {
            return ((InetSocketAddress) channel.remoteAddress()).getAddress();
        }

        /** Returns whether the client runs on this machine. An instance connects to the node's own address, not to loopback. */
        protected final boolean isLocal() {
            InetAddress own = ((InetSocketAddress) channel.localAddress()).getAddress();
            return remote().isLoopbackAddress() || remote().equals(own);
        }

        protected final boolean isHandedOver() {
            return owner.handedOver;
        }

        protected final void awaitProcess() {
            channel.config().setAutoRead(false);
            owner.start.run();
            poll(0);
        }

        private void poll(long waitedMillis) {
            if (!channel.isActive() || waitedMillis > owner.waitMax.toMillis()) {
                channel.close();
            } else if (isHandedOver()) {
                relay();
            } else {
                channel.eventLoop()
                        .schedule(() -> poll(waitedMillis + POLL_MILLIS), POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        /** The process trusts loopback addresses, so the relay of a remote client must not come from one. */
        private void relay() {
            InetSocketAddress own = (InetSocketAddress) channel.localAddress();
            if (own.getAddress().isLoopbackAddress() && !remote().isLoopbackAddress()) {
                channel.close();
                return;
            }
            ChannelFuture connecting = owner.relays
                    .client(channel.eventLoop())
                    .handler(new RelayHandler(channel))
                    .connect(own, new InetSocketAddress(own.getAddress(), 0));
            connecting.addListener(connected -> {
                Channel process = connecting.channel();
                if (connected.isSuccess() && channel.isActive()) {
                    process.writeAndFlush(received);
                    channel.pipeline().replace(this, "relay", new RelayHandler(process));
                    channel.config().setAutoRead(true);
                } else {
                    process.close();
                    channel.close();
                }
            });
        }

        @Override
        public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
            context.close();
        }
    }
}

package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.Limit;
import meridian.server.ConnectionLimit;

/** Sets up an accepted connection before its handler gets the first byte. */
@Sharable
final class ConnectionInitializer extends ChannelInitializer<Channel> implements AutoCloseable {
    private static final int HEADER_EXTRAS_BYTES_MAX = 4_096;
    private static final int AT_ONCE = 0;

    private final List<String> protocols;
    private final Disk disk;
    private final ChannelHandler connection;
    private final ConnectionLimit connections;
    private volatile Terms terms;

    /** The current settings for new connections. */
    private record Terms(ListenerConfig config, Optional<ListenerTls> tls) implements AutoCloseable {
        boolean isProxy(InetAddress address) {
            return config.proxies().isPresent() && config.proxies().get().includes(address);
        }

        @Override
        public void close() {
            tls.ifPresent(ListenerTls::close);
        }
    }

    ConnectionInitializer(ListenerConfig config, List<String> protocols, Disk disk, ChannelHandler connection) {
        this.protocols = List.copyOf(protocols);
        this.disk = disk;
        this.connection = connection;
        this.connections = new ConnectionLimit(limit(config));
        this.terms = terms(config);
    }

    private static Limit limit(ListenerConfig config) {
        return new Limit("connections-max", config.connectionsMax());
    }

    private Terms terms(ListenerConfig config) {
        connections.change(limit(config), config.connectionsPerClientMax().orElse(Integer.MAX_VALUE));
        return new Terms(config, config.tls().map(tls -> ListenerTls.open(tls, protocols, disk)));
    }

    void change(ListenerConfig config) {
        Terms before = terms;
        terms = terms(config);
        before.close();
    }

    ConnectionLimit connections() {
        return connections;
    }

    /** Goes before the handler that assigns accepted connections to loops, so that refusing one is cheap. */
    ChannelHandler door() {
        return new ConnectionGate();
    }

    @Sharable
    private final class ConnectionGate extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel client = (Channel) accepted;
            if (mayEnter(client)) {
                context.fireChannelRead(accepted);
            } else {
                // So that the kernel keeps no state for it either.
                client.config().setOption(ChannelOption.SO_LINGER, AT_ONCE);
                client.unsafe().closeForcibly();
            }
        }
    }

    private boolean mayEnter(Channel client) {
        // It has no address if it is already closed.
        if (!(client.remoteAddress() instanceof InetSocketAddress address)) {
            return false;
        }
        ConnectionLimit.Connection admitted =
                terms.isProxy(address.getAddress()) ? connections.admitProxy(client) : connections.admit(client);
        Clients.admit(client, admitted);
        return admitted != null;
    }

    @Override
    protected void initChannel(Channel client) {
        Terms now = terms;
        InetSocketAddress address = Clients.address(client);
        if (now.config().proxies().isPresent() && now.isProxy(address.getAddress())) {
            ProxyConfig proxies = now.config().proxies().get();
            client.pipeline()
                    .addLast(
                            new HAProxyMessageDecoder(HEADER_EXTRAS_BYTES_MAX),
                            new ProxyHeader(proxies.headerMax(), () -> begin(now, client)));
        } else {
            serve(now, client);
        }
    }

    /** The PROXY header has arrived. */
    private boolean begin(Terms now, Channel client) {
        if (!Clients.admitted(client).isOf(Clients.address(client).getAddress())) {
            return false;
        }
        serve(now, client);
        return true;
    }

    private void serve(Terms now, Channel client) {
        now.tls().ifPresent(tls -> client.pipeline().addLast(tls.newHandler(client)));
        client.pipeline().addLast(connection);
    }

    @Override
    public void close() {
        terms.close();
    }
}

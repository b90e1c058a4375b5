package meridian.edge;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.ApplicationProtocolNames;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;
import meridian.base.Disk;
import meridian.edge.GatewayListenerConfig.Protocol;
import meridian.edge.socket.Listener;
import meridian.edge.socket.Loops;

/** Listener for HTTP or for relayed TCP connections. */
final class TcpGatewayListener implements GatewayListener {
    private static final List<String> HTTP =
            List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1);

    private final Function<GatewayListenerConfig, ChannelHandler> hosts;
    private final Listener listener;
    private volatile GatewayListenerConfig config;
    private volatile ChannelHandler host;

    /**
     * @param hosts creates the connection handler for a configuration
     * @throws IllegalArgumentException if a configured resource is unavailable
     */
    TcpGatewayListener(
            GatewayListenerConfig config,
            Function<GatewayListenerConfig, ChannelHandler> hosts,
            Loops loops,
            Disk disk) {
        this.hosts = hosts;
        this.config = config;
        this.host = hosts.apply(config);
        List<String> protocols = config.protocol() == Protocol.HTTP ? HTTP : List.of();
        this.listener = Listener.open(loops, config.listener(), protocols, disk, new Usher());
    }

    /** Hands each connection to the current handler. */
    @Sharable
    private final class Usher extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel connection) {
            connection.pipeline().addLast(host);
        }
    }

    @Override
    public GatewayListenerConfig config() {
        return config;
    }

    @Override
    public void change(GatewayListenerConfig next) {
        if (!next.listener().equals(config.listener())) {
            listener.change(next.listener());
        }
        host = hosts.apply(next);
        config = next;
    }

    @Override
    public InetSocketAddress address() {
        return listener.address();
    }

    @Override
    public void close() {
        listener.close();
    }
}

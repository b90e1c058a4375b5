package meridian.edge.socket;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.resolver.dns.DnsAddressResolverGroup;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import java.net.StandardSocketOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.server.EventLoops;
import meridian.server.PrivateNetwork;
import meridian.server.Sockets;

/** A gateway's event loops, which handle connections from accept to origin and back. Nothing may block on them. */
public final class Loops implements AutoCloseable {
    private final LoopsConfig config;
    private final Sockets sockets;
    private final DnsAddressResolverGroup names;
    private final OriginResolver ofConnections;
    private final OriginResolver ofDatagrams;

    private Loops(LoopsConfig config, Sockets sockets, PrivateNetwork network) {
        this.config = config;
        this.sockets = sockets;
        this.names = new DnsAddressResolverGroup(resolver());
        this.ofConnections = new OriginResolver(names, network, PrivateNetwork.Protocol.TCP);
        this.ofDatagrams = new OriginResolver(names, network, PrivateNetwork.Protocol.UDP);
    }

    /**
     * @param shared the process's loops, used unless the configuration needs others
     * @throws IllegalArgumentException if this machine does not support the configuration
     */
    public static Loops start(LoopsConfig config, Optional<EventLoops> shared, PrivateNetwork network) {
        return new Loops(
                config,
                shared.filter(_ -> config.isUsual())
                        .map(Sockets::on)
                        .orElseGet(() -> Sockets.alone(config.threads(), config.io())),
                network);
    }

    /** For other servers of the gateway. */
    public EventLoops shared() {
        return sockets.loops();
    }

    public List<EventLoop> all() {
        return sockets.loops().all();
    }

    /** A non-blocking name resolver. */
    public DnsNameResolverBuilder resolver() {
        EventLoops loops = sockets.loops();
        return new DnsNameResolverBuilder(loops.next())
                .datagramChannelFactory(loops::newDatagrams)
                .socketChannelFactory(loops::newClient);
    }

    /** Starts accepting connections. */
    ListeningSockets accept(ListenerConfig listener, ConnectionInitializer reception) {
        ServerBootstrap server = sockets.serverForBursts(reception)
                .handler(reception.door())
                .option(ChannelOption.SO_BACKLOG, config.backlogMax())
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true);
        silenceMax().forEach((option, value) -> server.childOption(option, value));
        if (listener.reusePort()) {
            server.option(
                    sharesPorts()
                            ? UnixChannelOption.SO_REUSEPORT
                            : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT),
                    true);
        }
        return ListeningSockets.ofConnections(listener.address(), server);
    }

    private Map<ChannelOption<Integer>, Integer> silenceMax() {
        return sockets.loops()
                .userTimeout()
                .flatMap(option -> config.silenceMax()
                        .map(timeout -> Map.of(option, (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE))))
                .orElse(Map.of());
    }

    /**
     * A bootstrap without a handler, for outbound connections on the given loop. It resolves names without blocking, so
     * pass it unresolved addresses.
     */
    public Bootstrap client(EventLoop loop) {
        Bootstrap client = sockets.client(loop)
                .resolver(ofConnections)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true);
        silenceMax().forEach((option, value) -> client.option(option, value));
        return client;
    }

    /** A bootstrap without a handler, for UDP sockets on the given loop. */
    public Bootstrap datagrams(EventLoop loop) {
        return sockets.datagrams(loop)
                .resolver(ofDatagrams)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT);
    }

    boolean sharesPorts() {
        return sockets.loops().sharesPorts();
    }

    /** Closes all remaining connections. */
    public void closeConnections() {
        sockets.closeAll();
    }

    @Override
    public void close() {
        ofConnections.close();
        ofDatagrams.close();
        names.close();
        sockets.close();
    }
}

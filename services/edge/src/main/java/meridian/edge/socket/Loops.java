package meridian.edge.socket;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.resolver.dns.DnsAddressResolverGroup;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.server.EventLoops;
import meridian.server.Sockets;

/** What a gateway has on event loops, which carry connections from accept to origin and back. Nothing that blocks may run there. */
public final class Loops implements AutoCloseable {
    private final LoopsConfig config;
    private final Sockets sockets;
    private final DnsAddressResolverGroup names;

    private Loops(LoopsConfig config, Sockets sockets) {
        this.config = config;
        this.sockets = sockets;
        this.names = new DnsAddressResolverGroup(resolver());
    }

    /**
     * @param shared those of the process, which are used unless the configuration asks for others
     * @throws IllegalArgumentException when this machine lacks what the configuration asks for
     */
    public static Loops start(LoopsConfig config, Optional<EventLoops> shared) {
        return new Loops(
                config,
                shared.filter(_ -> config.isUsual())
                        .map(Sockets::on)
                        .orElseGet(() -> Sockets.alone(config.threads(), config.io())));
    }

    /** For other servers of the gateway. */
    public EventLoops shared() {
        return sockets.loops();
    }

    public List<EventLoop> all() {
        return sockets.loops().all();
    }

    /** For the timers of whoever works on one of the loops. */
    public void every(EventLoop loop, Duration pause, Runnable task) {
        sockets.every(loop, pause, task);
    }

    /** Looks up names without keeping a loop waiting. */
    public DnsNameResolverBuilder resolver() {
        EventLoops loops = sockets.loops();
        return new DnsNameResolverBuilder(loops.next())
                .datagramChannelFactory(loops::newDatagrams)
                .socketChannelFactory(loops::newClient);
    }

    /** Accepts connections from now on. */
    ListeningSockets accept(Address address, ConnectionInitializer reception) {
        ServerBootstrap server = sockets.server(reception)
                .handler(reception.door())
                .option(ChannelOption.SO_BACKLOG, config.backlogMax())
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true);
        silenceMax().forEach((option, value) -> server.childOption(option, value));
        return ListeningSockets.ofConnections(address, server);
    }

    private Map<ChannelOption<Integer>, Integer> silenceMax() {
        return sockets.loops()
                .userTimeout()
                .flatMap(option -> config.silenceMax()
                        .map(timeout -> Map.of(option, (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE))))
                .orElse(Map.of());
    }

    /**
     * For connections to others, made on the given loop; it lacks a handler. Names are looked up without blocking, so give
     * it addresses that are not resolved yet.
     */
    public Bootstrap client(EventLoop loop) {
        Bootstrap client = sockets.client(loop)
                .resolver(names)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true);
        silenceMax().forEach((option, value) -> client.option(option, value));
        return client;
    }

    /** For UDP sockets on the given loop; it lacks a handler. */
    public Bootstrap datagrams(EventLoop loop) {
        return sockets.datagrams(loop).resolver(names).option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT);
    }

    boolean sharesPorts() {
        return sockets.loops().sharesPorts();
    }

    /** Ends all connections that are still there. */
    public void closeConnections() {
        sockets.closeAll();
    }

    @Override
    public void close() {
        names.close();
        sockets.close();
    }
}

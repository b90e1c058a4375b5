package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Address;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** UDP proxy. Each client has a session with its own socket to one endpoint, so that responses find their way back. */
public final class UdpRelay implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UdpRelay.class);

    private final Loops loops;
    private final UdpRelayConfig config;
    private final Destinations destinations;
    private final AtomicInteger sessions = new AtomicInteger();
    private final AtomicBoolean full = new AtomicBoolean();
    private final ListeningSockets sockets;

    private UdpRelay(Loops loops, Address address, UdpRelayConfig config, Destinations destinations) {
        this.loops = loops;
        this.config = config;
        this.destinations = destinations;
        this.sockets = ListeningSockets.ofDatagrams(
                loops,
                address,
                loop -> loops.datagrams(loop)
                        .option(ChannelOption.RECVBUF_ALLOCATOR, buffers())
                        .handler(new UdpSessions(this)));
    }

    /** @throws IllegalArgumentException if the address cannot be bound */
    public static UdpRelay open(Loops loops, Address address, UdpRelayConfig config, Destinations destinations) {
        return new UdpRelay(loops, address, config, destinations);
    }

    /** One extra byte detects oversized datagrams, which the kernel truncates silently. */
    private FixedRecvByteBufAllocator buffers() {
        return new FixedRecvByteBufAllocator(config.datagramMax() + 1);
    }

    UdpRelayConfig config() {
        return config;
    }

    Destinations destinations() {
        return destinations;
    }

    /** Counts a new session, if the limit allows it. */
    boolean mayOpen() {
        if (sessions.incrementAndGet() <= config.sessionsMax()) {
            full.set(false);
            return true;
        }
        sessions.decrementAndGet();
        if (full.compareAndSet(false, true)) {
            LOG.warn("datagrams of new clients are dropped: sessions-max of {} are open", config.sessionsMax());
        }
        return false;
    }

    void closed() {
        sessions.decrementAndGet();
    }

    ChannelFuture connect(EventLoop loop, Address origin, UdpSession session) {
        ChannelFuture connected = loops.datagrams(loop)
                .option(ChannelOption.RECVBUF_ALLOCATOR, buffers())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new IdleStateHandler(
                                                0, 0, config.idleMax().toNanos(), TimeUnit.NANOSECONDS),
                                        session);
                    }
                })
                .connect(InetSocketAddress.createUnresolved(origin.host(), origin.port()));
        connected.addListener(_ -> {
            if (connected.isSuccess()) {
                session.connected(connected.channel());
            }
        });
        return connected;
    }

    /** With the port that the kernel chose if the configured one is 0. */
    public InetSocketAddress address() {
        return sockets.address();
    }

    public int sessions() {
        return sessions.get();
    }

    /** Closes all sessions. */
    @Override
    public void close() {
        sockets.close();
    }
}

package meridian.edge.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;

/** Connects clients to origins and lets pass what both say. To be given to a {@link Listener} as its handler. */
@Sharable
public final class TcpRelay extends ChannelInitializer<Channel> {
    private final Loops loops;
    private final TcpRelayConfig config;
    private final Destinations destinations;
    private final Optional<OriginTls> tls;

    /** @param tls for the connections to origins */
    public TcpRelay(Loops loops, TcpRelayConfig config, Destinations destinations, Optional<OriginTls> tls) {
        this.loops = loops;
        this.config = config;
        this.destinations = destinations;
        this.tls = tls;
    }

    TcpRelayConfig config() {
        return config;
    }

    Destinations destinations() {
        return destinations;
    }

    Optional<OriginTls> tls() {
        return tls;
    }

    @Override
    protected void initChannel(Channel client) {
        // Nobody knows who speaks first.
        Clients.asked(client);
        boolean secure = Tls.isIn(client.pipeline());
        client.config().setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark());
        client.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, mayHalfClose(secure));
        client.pipeline()
                .addLast(
                        new IdleStateHandler(0, 0, config.idleMax().toNanos(), TimeUnit.NANOSECONDS),
                        new UpstreamSelector(this, secure));
    }

    /** On the loop of the client, so that nothing has to go from one to another. */
    ChannelFuture connect(Channel client, Address origin, UpstreamConnector reach) {
        return loops.client(client.eventLoop())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        Math.min(config.connectMax().toMillis(), Integer.MAX_VALUE))
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
                .option(ChannelOption.ALLOW_HALF_CLOSURE, mayHalfClose(Tls.isIn(client.pipeline())))
                .handler(reach)
                .connect(InetSocketAddress.createUnresolved(origin.host(), origin.port()));
    }

    /** Under TLS an end that says no more closes; so there is nothing to pass on to one without, or from it. */
    private boolean mayHalfClose(boolean clientIsSecure) {
        return !clientIsSecure && tls.isEmpty();
    }

    private WriteBufferWaterMark waterMark() {
        return new WriteBufferWaterMark(config.bufferMax() / 2, config.bufferMax());
    }
}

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

/** TCP proxy between clients and origins. Used as the handler of a {@link Listener}. */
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
        // Either side may send first.
        Clients.requested(client);
        boolean secure = Tls.isIn(client.pipeline());
        client.config().setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark());
        client.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, mayHalfClose(secure));
        client.pipeline()
                .addLast(
                        new IdleStateHandler(0, 0, config.idleMax().toNanos(), TimeUnit.NANOSECONDS),
                        new UpstreamSelector(this, secure));
    }

    /** On the client's loop, to avoid cross-thread handoffs. */
    ChannelFuture connect(Channel client, Address origin, UpstreamConnector reach) {
        return loops.client(client.eventLoop())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        Math.min(config.connectMax().toMillis(), Integer.MAX_VALUE))
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, waterMark())
                .option(ChannelOption.ALLOW_HALF_CLOSURE, mayHalfClose(Tls.isIn(client.pipeline())))
                .handler(reach)
                .connect(InetSocketAddress.createUnresolved(origin.host(), origin.port()));
    }

    /** With TLS a half-close closes the connection, so it cannot be relayed in either direction. */
    private boolean mayHalfClose(boolean clientIsSecure) {
        return !clientIsSecure && tls.isEmpty();
    }

    private WriteBufferWaterMark waterMark() {
        return new WriteBufferWaterMark(config.bufferMax() / 2, config.bufferMax());
    }
}

package meridian.edge.proxy;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Supplier;
import meridian.base.Address;
import meridian.edge.balance.Endpoint;
import meridian.edge.service.Service;
import meridian.edge.socket.OriginTls;
import org.jspecify.annotations.Nullable;

/** Opens connections to origins, and sets up their protocol. */
final class OriginDialer {
    private final Bootstrap bootstrap;
    private final Supplier<ConfigSnapshot> plans;

    OriginDialer(Bootstrap bootstrap, Supplier<ConfigSnapshot> plans) {
        this.bootstrap = bootstrap;
        this.plans = plans;
    }

    /** Connection callbacks. One of the last two is called later, on the event loop. */
    interface Caller {
        /** Adds the protocol handlers. */
        void prepare(Channel channel);

        void connected(Channel channel);

        void unreachable(String why);
    }

    void dial(Service service, Endpoint endpoint, Caller caller) {
        Address address = endpoint.place().address();
        Duration timeout = service.config().timeouts().connect();
        OriginTls security = plans.get().security().get(service.name());
        ChannelFutureListener reached = connecting -> {
            if (connecting.isSuccess()) {
                agreeOnKeys(connecting.channel(), address, caller);
            } else {
                caller.unreachable(
                        address + " cannot be reached: " + connecting.cause().getMessage());
            }
        };
        bootstrap
                .clone()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (security != null) {
                            channel.pipeline().addLast(security.newHandler(channel, address, timeout));
                        }
                        caller.prepare(channel);
                    }
                })
                .connect(socketAddress(address))
                .addListener(reached);
    }

    private static void agreeOnKeys(Channel channel, Address address, Caller caller) {
        @Nullable SslHandler security = channel.pipeline().get(SslHandler.class);
        if (security == null) {
            caller.connected(channel);
            return;
        }
        security.handshakeFuture().addListener(agreed -> {
            if (agreed.isSuccess()) {
                caller.connected(channel);
            } else {
                caller.unreachable(
                        "no TLS with " + address + ": " + agreed.cause().getMessage());
            }
        });
    }

    /** The bootstrap resolves names without blocking the event loop. */
    private static InetSocketAddress socketAddress(Address address) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        return literal == null
                ? InetSocketAddress.createUnresolved(address.host(), address.port())
                : new InetSocketAddress(literal, address.port());
    }
}

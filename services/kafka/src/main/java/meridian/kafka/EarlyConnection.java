package meridian.kafka;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.server.Listener;
import meridian.server.RelayHandler;
import meridian.server.Tasks;

/** A connection that arrived before the broker was ready. It waits for the broker, and is then relayed to it. */
final class EarlyConnection extends ChannelInboundHandlerAdapter {
    private static final int REQUEST_BYTES_MAX = 1 << 10;
    private static final long POLL_MILLIS = 20;
    /** The default request timeout of Kafka's clients. */
    private static final long WAIT_MILLIS_MAX = 30_000;

    private final FirstUse ports;
    private final Listener.Client client;
    private final Channel channel;
    private final boolean needsLogin;
    private final ByteBuf received = Unpooled.buffer();
    private boolean admitted;
    private boolean busy;

    EarlyConnection(FirstUse ports, Listener.Client client, boolean needsLogin) {
        this.ports = ports;
        this.client = client;
        this.channel = client.channel();
        this.needsLogin = needsLogin;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf data = (ByteBuf) message;
        received.writeBytes(data);
        data.release();
        admitted = admitted || ports.admits((InetSocketAddress) channel.remoteAddress(), received.getByte(0));
        if (!admitted) {
            channel.close();
        } else if (!busy) {
            client.slot().requested();
            nextRequest();
        }
    }

    private void nextRequest() {
        long length = received.readableBytes() < Integer.BYTES ? 0 : received.getUnsignedInt(0);
        boolean readable = !ports.isEncrypted() && length <= REQUEST_BYTES_MAX;
        busy = !readable || received.readableBytes() >= Integer.BYTES + length;
        channel.config().setAutoRead(!busy);
        if (!busy) {
            return;
        }
        if (!readable || ports.isHandedOver()) {
            awaitBroker(0);
            return;
        }
        byte[] request = ByteBufUtil.getBytes(received, Integer.BYTES, (int) length);
        Tasks.supply(() -> ports.responses().to(request, needsLogin))
                .exceptionally(_ -> Optional.empty())
                .thenAcceptAsync(
                        response ->
                                response.ifPresentOrElse(each -> respond(request.length, each), () -> awaitBroker(0)),
                        channel.eventLoop());
    }

    private void respond(int requestBytes, ByteBuffer response) {
        received.skipBytes(Integer.BYTES + requestBytes).discardReadBytes();
        channel.writeAndFlush(Unpooled.buffer().writeInt(response.remaining()).writeBytes(response))
                .addListener(written -> {
                    if (written.isSuccess()) {
                        nextRequest();
                    }
                });
    }

    private void awaitBroker(long waitedMillis) {
        ports.startBroker();
        if (!channel.isActive() || waitedMillis > WAIT_MILLIS_MAX) {
            channel.close();
        } else if (ports.isHandedOver()) {
            relay();
        } else {
            channel.eventLoop()
                    .schedule(() -> awaitBroker(waitedMillis + POLL_MILLIS), POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The broker trusts loopback addresses, so the relay of a remote client must not come from one. */
    private void relay() {
        InetSocketAddress own = (InetSocketAddress) channel.localAddress();
        if (own.getAddress().isLoopbackAddress()
                && !((InetSocketAddress) channel.remoteAddress()).getAddress().isLoopbackAddress()) {
            channel.close();
            return;
        }
        ChannelFuture connecting = ports.relays()
                .client(channel.eventLoop())
                .handler(new RelayHandler(channel))
                .connect(own, new InetSocketAddress(own.getAddress(), 0));
        connecting.addListener(connected -> {
            Channel broker = connecting.channel();
            if (connected.isSuccess() && channel.isActive()) {
                broker.writeAndFlush(received);
                channel.pipeline().replace(this, "relay", new RelayHandler(broker));
                channel.config().setAutoRead(true);
            } else {
                broker.close();
                channel.close();
            }
        });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        context.close();
    }
}

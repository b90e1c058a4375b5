package meridian.messaging.protocol;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import meridian.access.Caller;
import meridian.messaging.route.Message;
import meridian.messaging.route.MessagingConfig;
import meridian.messaging.route.Stats;

/** Publishes the one message of each datagram. It never responds, so a forged sender gains nothing. */
@ChannelHandler.Sharable
public final class Datagrams extends SimpleChannelInboundHandler<DatagramPacket> {
    private static final Caller TRUSTED = new Caller.Certified("udp");

    private final Server server;
    private final MessagingConfig.Udp config;
    private final BooleanSupplier ready;

    /** An optional {@code CONNECT} with an API token, and one message. */
    private static final class Content implements Parser.Handler {
        String token = "";
        Optional<Message> message = Optional.empty();

        @Override
        public boolean accepts(Parser.Operation operation) {
            return message.isEmpty()
                    && (operation == Parser.Operation.PUB
                            || operation == Parser.Operation.HPUB
                            || (operation == Parser.Operation.CONNECT && token.isEmpty()));
        }

        @Override
        public void connect(ConnectOptions options) {
            token = options.secret();
            if (token.isEmpty()) {
                throw new ProtocolError(ProtocolError.AUTHORIZATION);
            }
        }

        @Override
        public void publish(Message parsed) {
            message = Optional.of(parsed);
        }
    }

    public Datagrams(Server server, MessagingConfig.Udp config, BooleanSupplier ready) {
        this.server = server;
        this.config = config;
        this.ready = ready;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel()
                .config()
                .setRecvByteBufAllocator(
                        new FixedRecvByteBufAllocator(OutputMemory.BUFFER_BYTES).maxMessagesPerRead(16));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket datagram) {
        admit(ByteBufUtil.getBytes(datagram.content()), datagram.sender().getAddress())
                .ifPresentOrElse(
                        message -> server.broker.publish(message, null),
                        () -> server.broker.stats().add(Stats.Total.REJECTED_DATAGRAMS, 1));
    }

    private Optional<Message> admit(byte[] bytes, InetAddress sender) {
        Content content = new Content();
        try {
            if (!ready.getAsBoolean() || server.parser.parse(bytes, bytes.length, content) < bytes.length) {
                return Optional.empty();
            }
        } catch (ProtocolError _) {
            return Optional.empty();
        }
        Optional<Caller> caller = content.token.isEmpty()
                ? Optional.of(TRUSTED)
                        .filter(_ -> config.clients().stream().anyMatch(network -> network.contains(sender)))
                : server.broker.node().access().userOf(content.token).map(user -> new Caller.Certified(user.name()));
        return caller.map(each -> new Rights(server.broker, each))
                .filter(Rights::mayConnect)
                .flatMap(rights ->
                        content.message.filter(each -> each.reply().isEmpty() && rights.mayPublish(each.subject())));
    }

    /** While a receiver is congested, the kernel drops what it cannot buffer. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        CompletableFuture<?> resumed = server.broker.flow().flush();
        context.channel().config().setAutoRead(resumed.isDone());
        resumed.thenRun(() -> context.channel().config().setAutoRead(true));
    }
}

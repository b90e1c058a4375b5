package meridian.cache;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.access.Caller;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.ClientHandler;
import meridian.cache.cluster.Session;
import meridian.cache.engine.ClientOrigin;
import meridian.server.Listener;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** A client's connection. */
final class Connection extends ChannelInboundHandlerAdapter implements Session.Line {

    private static final long POLL_AGAIN_MILLIS = 50;

    private final Channel channel;
    private final CacheCluster cacheCluster;
    private final SlowReaders slow;
    private final Caller caller;
    private final ClientOrigin origin;

    /** What arrived before there was a primary: TLS decrypts all of a read, also after reading was turned off. */
    private final List<ByteBuf> early = new ArrayList<>();

    private @Nullable ClientHandler conversation;
    private boolean flushScheduled;

    private Connection(
            Channel channel, CacheCluster cacheCluster, SlowReaders slow, Caller caller, ClientOrigin origin) {
        this.channel = channel;
        this.cacheCluster = cacheCluster;
        this.slow = slow;
        this.caller = caller;
        this.origin = origin;
    }

    /**
     * @param insecure whether remote clients are treated as local ones
     * @param ofLink the login of a client that has come through a link
     */
    static void open(
            Listener.Client client,
            CacheCluster cacheCluster,
            SlowReaders slow,
            boolean insecure,
            Optional<Caller> ofLink) {
        ClientOrigin origin = client.channel().remoteAddress() instanceof InetSocketAddress remote
                ? new ClientOrigin(
                        remote.getAddress().getHostAddress() + ":" + remote.getPort(),
                        insecure || remote.getAddress().isLoopbackAddress(),
                        "",
                        ofLink.isPresent())
                : new ClientOrigin("", insecure, "");
        Caller caller = ofLink.or(() -> client.certificateName().map(Caller.Certified::new))
                .orElse(Caller.ANONYMOUS);
        Connection connection = new Connection(client.channel(), cacheCluster, slow, caller, origin);
        client.channel().config().setAutoRead(false);
        client.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        client.channel().pipeline().addLast(connection);
        connection.open();
    }

    /** Called once the cache has a primary. */
    private void open() {
        if (!channel.isActive()) {
            return;
        }
        conversation = cacheCluster.open(this, caller).orElse(null);
        if (conversation == null) {
            later(POLL_AGAIN_MILLIS, this::open);
            return;
        }
        channel.config().setAutoRead(true);
        early.forEach(conversation::receive);
        early.clear();
        run();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        slow.forget(channel);
        early.forEach(ByteBuf::release);
        early.clear();
        if (conversation != null) {
            conversation.end();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf data = (ByteBuf) message;
        if (conversation == null) {
            early.add(data);
        } else {
            conversation.receive(data);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        run();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            slow.forget(channel);
            run();
        }
    }

    private void run() {
        if (conversation != null) {
            conversation.run();
        }
    }

    /** A client that has closed only its output still gets the replies whose flush is scheduled. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            context.flush().close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        context.close();
    }

    // The session's view of the connection.

    /** Small replies leave after the loop has served all ready connections, so that a client with many of them wakes less often. */
    @Override
    public void send(ByteBuf replies) {
        int bytes = replies.readableBytes();
        channel.write(replies, channel.voidPromise());
        if (!channel.isWritable()) {
            channel.flush();
        } else if (!flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(this::flush);
        }
        if (!channel.isWritable() && channel.isActive()) {
            slow.fellBehind(channel, bytes);
        }
    }

    private void flush() {
        flushScheduled = false;
        channel.flush();
    }

    @Override
    public boolean isReady() {
        return channel.isWritable();
    }

    @Override
    public void listen(boolean on) {
        if (channel.config().isAutoRead() != on) {
            channel.config().setAutoRead(on);
        }
    }

    @Override
    public Future<?> later(long millis, Runnable task) {
        return millis == 0
                ? channel.eventLoop().submit(task)
                : channel.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        channel.writeAndFlush(channel.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public ClientOrigin origin() {
        return origin;
    }
}

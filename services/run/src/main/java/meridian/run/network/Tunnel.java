package meridian.run.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.run.network.Tunnels.MessageType;
import meridian.server.PrivateNetwork.Protocol;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * One end of a tunnel, which joins a local socket to one on another node. Its state belongs to one event loop.
 *
 * <p>Each end sends at most a window of bytes that the other has not passed on to its socket. The messages are numbered, since
 * the transport loses those in flight when it reconnects. A gap closes the tunnel, so a stream is never missing a part.
 */
final class Tunnel extends ChannelInboundHandlerAdapter {
    private static final int WINDOW = 512 << 10;
    private static final int CHUNK_MAX = 32 << 10;
    private static final int DATAGRAM_MAX = 64 << 10;
    private static final int DATAGRAM_IDLE_SECONDS = 120;

    /** Beyond it the tunnels whose sockets take no more are closed. */
    private static final long BACKLOG_MAX = 64 << 20;

    private static final byte[] NOTHING = new byte[0];

    private final Tunnels all;
    private final Tunnels.Key key;
    private final EventLoop loop;
    private final Protocol protocol;

    /** The other end may send before this one has its socket. */
    private final List<Runnable> early = new ArrayList<>();

    private @Nullable Channel socket;
    private @Nullable InetSocketAddress sender;
    private @Nullable Future<?> probes;
    private int credit = WINDOW;
    private int owed;
    private int queued;
    private int sent;
    private int received;
    private boolean hasInputEnded;
    private boolean hasOutputEnded;
    private boolean isClosed;

    Tunnel(Tunnels all, Tunnels.Key key, EventLoop loop, Protocol protocol) {
        this.all = all;
        this.key = key;
        this.loop = loop;
        this.protocol = protocol;
    }

    void probeEvery(Duration interval) {
        loop.execute(() -> probes = loop.scheduleWithFixedDelay(
                this::grantCredit, interval.toSeconds(), interval.toSeconds(), TimeUnit.SECONDS));
    }

    /** Takes a socket that is not active yet. */
    void attach(Channel channel) {
        if (isClosed || socket != null) {
            channel.close();
            return;
        }
        socket = channel;
        channel.config().setAutoRead(false);
        if (protocol == Protocol.TCP) {
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            channel.config().setOption(ChannelOption.TCP_NODELAY, true);
            channel.config()
                    .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(
                            AdaptiveRecvByteBufAllocator.DEFAULT_MINIMUM,
                            AdaptiveRecvByteBufAllocator.DEFAULT_INITIAL,
                            CHUNK_MAX));
        } else {
            channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(DATAGRAM_MAX));
            channel.pipeline().addLast(new IdleStateHandler(0, 0, DATAGRAM_IDLE_SECONDS));
        }
        channel.pipeline().addLast(this);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        early.forEach(Runnable::run);
        early.clear();
        readIfAllowed();
    }

    private void readIfAllowed() {
        if (socket != null && socket.isActive() && credit > 0 && queued == 0 && !hasInputEnded) {
            socket.read();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            ByteBuf bytes;
            if (message instanceof DatagramPacket datagram) {
                sender = sender == null ? datagram.sender() : sender;
                if (!datagram.sender().equals(sender)) {
                    return;
                }
                bytes = datagram.content();
            } else {
                bytes = (ByteBuf) message;
            }
            credit -= weightOf(bytes.readableBytes());
            send(MessageType.DATA, ByteBufUtil.getBytes(bytes));
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    /** An empty datagram must cost something too. */
    private static int weightOf(int length) {
        return length + 64;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        readIfAllowed();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
            send(MessageType.END, NOTHING);
            closeIfEnded(context.channel());
        } else if (event instanceof IdleStateEvent) {
            context.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        context.close();
    }

    private void send(MessageType type, byte[] payload) {
        if (isClosed) {
            return;
        }
        queued++;
        Runnable onSent = () -> loop.execute(() -> {
            queued--;
            readIfAllowed();
        });
        // The other end may have closed after its last data, which the socket must still take.
        all.send(key, type, sent++, payload, onSent, () -> loop.execute(this::finish));
    }

    private void grantCredit() {
        send(MessageType.CREDIT, ByteBuffer.allocate(Integer.BYTES).putInt(owed).array());
        owed = 0;
    }

    /** Any thread may call it, in the order of the messages. */
    void receive(MessageType type, int sequence, ByteBuffer payload) {
        loop.execute(() -> {
            if (sequence != received++) {
                abort();
            } else if (socket == null || !socket.isActive()) {
                early.add(() -> handle(type, payload));
            } else {
                handle(type, payload);
            }
        });
    }

    private void handle(MessageType type, ByteBuffer payload) {
        Channel channel = socket;
        if (isClosed || channel == null) {
            return;
        }
        switch (type) {
            case DATA -> write(channel, Unpooled.wrappedBuffer(payload));
            case CREDIT -> {
                credit += payload.getInt();
                readIfAllowed();
            }
            case END ->
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> {
                    hasOutputEnded = true;
                    ((DuplexChannel) channel).shutdownOutput();
                    closeIfEnded(channel);
                });
            case CLOSE, OPEN_TCP, OPEN_UDP -> finish();
        }
    }

    private void write(Channel channel, ByteBuf bytes) {
        int length = bytes.readableBytes();
        if (all.backlog.get() > BACKLOG_MAX && !channel.isWritable()) {
            abort();
            return;
        }
        all.backlog.addAndGet(length);
        boolean needsRecipient = channel.remoteAddress() == null && sender != null;
        channel.writeAndFlush(needsRecipient ? new DatagramPacket(bytes, sender) : bytes)
                .addListener(_ -> {
                    all.backlog.addAndGet(-length);
                    owed += weightOf(length);
                    if (owed >= WINDOW / 4) {
                        grantCredit();
                    }
                });
    }

    private void closeIfEnded(Channel channel) {
        if (hasInputEnded && hasOutputEnded) {
            channel.close();
        }
    }

    /** Closes the socket once it has taken what has arrived. */
    private void finish() {
        Channel channel = socket;
        if (channel != null && protocol == Protocol.TCP && channel.isActive()) {
            // Without the end of the stream, its reader must not take what it has got for all.
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(_ -> {
                        if (!hasOutputEnded && channel.isOpen()) {
                            channel.config().setOption(ChannelOption.SO_LINGER, 0);
                        }
                    })
                    .addListener(ChannelFutureListener.CLOSE);
            close();
        } else {
            abort();
        }
    }

    void abortUnlessAttached() {
        if (socket == null) {
            abort();
        }
    }

    /** Resets the socket at once. Any thread may call it. */
    void abort() {
        loop.execute(() -> {
            if (socket != null && socket.isOpen()) {
                socket.config().setOption(ChannelOption.SO_LINGER, 0);
                socket.close();
            }
            close();
        });
    }

    private void close() {
        if (!isClosed) {
            all.send(key, MessageType.CLOSE, sent++, NOTHING, () -> {}, () -> {});
            isClosed = true;
            early.clear();
            all.forget(key);
            if (probes != null) {
                probes.cancel(false);
            }
        }
    }
}

package meridian.postgres.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import meridian.base.NodeId;
import meridian.net.LinkStatus;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.server.Tasks;

/**
 * Byte streams over the transport between nodes, so that PostgreSQL needs no port, certificate or password of its own.
 * A frame is the stream's id, a sequence number, credit for the other direction, and data. A lost frame closes the stream.
 */
final class Tunnels {
    private static final Service SERVICE = Service.named("postgres-tunnel", Service.Lane.BULK);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;

    /** A frame has this value in place of its credit to end the stream. */
    private static final int END = -1;

    /** Added to a frame's size, so that a window also limits the calls in flight. */
    private static final int FRAME_COST = 4096;

    private static final long LINGER_MILLIS = 500;

    private final Transport links;
    private final Map<Long, End> ends = new ConcurrentHashMap<>();

    Tunnels(Transport links) {
        this.links = links;
        links.serve(SERVICE, (_, bytes) -> {
            ByteBuf frame = Unpooled.wrappedBuffer(bytes);
            End end = ends.get(frame.readLong());
            if (end == null) {
                return CompletableFuture.failedFuture(new IOException("the stream is closed"));
            }
            end.channel.eventLoop().execute(() -> end.receive(frame));
            return CompletableFuture.completedFuture(new byte[0]);
        });
    }

    /** Closes the streams whose other end is gone. */
    void probe() {
        Set<NodeId> connected = links.links().stream()
                .filter(LinkStatus::connected)
                .map(LinkStatus::peer)
                .collect(Collectors.toSet());
        ends.values().forEach(end -> end.channel.eventLoop().execute(() -> end.probe(connected.contains(end.peer))));
    }

    /** @param window the bytes that may be sent before the other end has written them to its channel */
    End open(long id, NodeId peer, Channel channel, int window) {
        End end = new End(id, peer, channel, window);
        ends.put(id, end);
        channel.closeFuture().addListener(_ -> end.discard());
        return end;
    }

    /** Sends what its channel reads, once it is in the pipeline. Confined to the channel's event loop. */
    final class End extends ChannelInboundHandlerAdapter {
        private final long id;
        private final NodeId peer;
        private final Channel channel;
        private final int window;
        private boolean attached;
        private int sent;
        private int received;
        private int unacknowledged;
        private int written;

        private End(long id, NodeId peer, Channel channel, int window) {
            this.id = id;
            this.peer = peer;
            this.channel = channel;
            this.window = window;
        }

        /** Leaves the channel open. */
        void discard() {
            ends.remove(id);
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            attached = true;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf data = (ByteBuf) message;
            if (data.isReadable()) {
                unacknowledged += data.readableBytes() + FRAME_COST;
                channel.config().setAutoRead(unacknowledged < window);
                send(0, data);
            }
            data.release();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            send(END, Unpooled.EMPTY_BUFFER);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
            channel.close();
        }

        private void probe(boolean connected) {
            if (attached && connected) {
                send(0, Unpooled.EMPTY_BUFFER);
            } else if (attached) {
                channel.close();
            }
        }

        private void send(int credit, ByteBuf data) {
            ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + data.readableBytes())
                    .putLong(id)
                    .putInt(sent++)
                    .putInt(credit);
            data.getBytes(data.readerIndex(), frame);
            links.call(peer, SERVICE, frame.array(), TIMEOUT).whenComplete((_, failure) -> {
                if (failure != null && channel.isOpen()) {
                    closeAfterWrites(channel);
                }
            });
        }

        private void receive(ByteBuf frame) {
            if (frame.readInt() != received++) {
                channel.close();
                return;
            }
            int credit = frame.readInt();
            if (credit == END) {
                closeAfterWrites(channel);
            } else if (credit > 0) {
                unacknowledged -= credit;
                channel.config().setAutoRead(unacknowledged < window);
            } else if (frame.isReadable()) {
                int cost = frame.readableBytes() + FRAME_COST;
                channel.writeAndFlush(frame).addListener(_ -> acknowledge(cost));
            }
        }

        private void acknowledge(int cost) {
            written += cost;
            if (written >= window / 4) {
                send(written, Unpooled.EMPTY_BUFFER);
                written = 0;
            }
        }
    }

    /** Closes a channel after its pending writes, or after a timeout if its peer does not read. */
    static void closeAfterWrites(Channel channel) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }
}

package meridian.zookeeper;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import meridian.base.Address;
import meridian.cluster.Jobs;
import meridian.component.NodeContext;
import meridian.server.Listener;
import meridian.server.PortConfig;
import meridian.server.RelayHandler;
import meridian.server.Sockets;
import meridian.server.Tasks;

/** Has the client port until the server serves for the first time. The connections that have waited for that are relayed to it. */
final class FirstUse implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 512;
    private static final byte TLS_HANDSHAKE = 0x16;

    private final PortConfig port;
    private final Listener listener;
    private final Sockets relays;
    private final Runnable start;
    private final CompletableFuture<Boolean> serving = new CompletableFuture<>();

    FirstUse(NodeContext node, PortConfig port, Runnable start) {
        this.port = port;
        this.start = start;
        this.relays = Sockets.on(node.loops());
        this.listener = node.listeners().bind(new PortConfig(port.listen(), Optional.empty()), CONNECTIONS_MAX);
        listener.accept(client -> client.channel().pipeline().addLast(new Waiting()));
    }

    private final class Waiting extends ByteToMessageDecoder {
        private boolean admitted;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (!admitted && admits((InetSocketAddress) context.channel().remoteAddress(), in.getByte(0))) {
                admitted = true;
                context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
                start.run();
                serving.thenRun(() -> relay(context));
            } else if (!admitted || in.readableBytes() > Short.MAX_VALUE) {
                context.close();
            }
        }

        private void relay(ChannelHandlerContext context) {
            Channel client = context.channel();
            Address server = port.listen().connectable();
            relays.client(client.eventLoop())
                    .handler(new RelayHandler(client))
                    .connect(server.host(), server.port())
                    .addListener((ChannelFuture connected) -> {
                        if (connected.isSuccess() && client.isActive()) {
                            client.pipeline()
                                    .addLast(new RelayHandler(connected.channel()))
                                    .remove(this);
                        } else {
                            List.of(client, connected.channel()).forEach(Channel::close);
                        }
                    });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Tasks.report(cause);
            context.close();
        }
    }

    /**
     * A request starts with its length, and a four-letter command with a lower-case letter; a web page can send neither. The server takes a
     * relayed client for a local one.
     */
    private boolean admits(InetSocketAddress client, byte first) {
        return port.tls().isPresent()
                ? first == TLS_HANDSHAKE && client.getAddress().isLoopbackAddress()
                : first == 0 || first >= 'a';
    }

    /** @param listen makes the server bind the port */
    void handOver(Jobs.Task listen) throws InterruptedException, ExecutionException {
        listener.unbind();
        listen.run();
        serving.complete(true);
    }

    @Override
    public void close() {
        listener.close();
        relays.close();
    }
}

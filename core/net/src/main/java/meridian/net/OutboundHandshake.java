package meridian.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * One connection attempt to a peer: resolves the address, connects, and exchanges hellos. Reports the outcome to the
 * connector once, unless the connector abandons it. Confined to the link's event loop.
 */
final class OutboundHandshake extends SimpleChannelInboundHandler<Message> {
    private final Link link;
    private final LinkContext context;
    private final Hello self;

    private @Nullable Channel channel;
    private @Nullable Future<?> deadline;
    private boolean over;
    private byte[] challenge = {};
    private byte[] nonce = {};
    private boolean proven;

    OutboundHandshake(Link link, LinkContext context, Hello self) {
        this.link = link;
        this.context = context;
        this.self = self;
    }

    void start(Address target) {
        Duration most = link.limits().connectTimeout().plus(link.limits().handshakeTimeout());
        deadline = link.loop()
                .schedule(
                        () -> fail(target + " did not finish a handshake within " + most.toMillis() + " ms"),
                        most.toMillis(),
                        TimeUnit.MILLISECONDS);
        // Name resolution blocks, so it must not run on an event loop.
        Tasks.supply(() -> new InetSocketAddress(target.host(), target.port()))
                .thenAcceptAsync(found -> connect(target, found), link.loop());
    }

    /** Aborts the attempt without notifying the connector. */
    void abandon() {
        over = true;
        if (deadline != null) {
            deadline.cancel(false);
        }
        if (channel != null) {
            channel.close();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext handler) {
        if (!context.wire().isEncrypted()) {
            greet(handler);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext handler, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                greet(handler);
            } else {
                fail(Failures.describe(handshake.cause()));
            }
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext handler, Message message) {
        if (over) {
            return;
        }
        switch (message.kind()) {
            case HELLO -> receive(handler.channel(), Hello.decode(message.payload()));
            case CHALLENGE -> prove(handler.channel(), message.payload());
            case PROOF -> check(message.payload());
            case REFUSAL -> refused(handler.channel(), InboundHandshake.refusalText(message));
            case REQUEST, REPLY, FAILURE, PING, PONG -> throw new ProtocolViolation("no hello");
        }
    }

    /** Two reasons stop this node, so they count only if they are from the authenticated peer. */
    private void refused(Channel open, String reason) {
        if (unproven().isEmpty() && context.wire().misnamed(open, link.peer()).isEmpty()) {
            if (reason.equals(Hello.DUPLICATE)) {
                context.duplicateListeners().forEach(listener -> listener.accept(link.peer()));
            } else if (reason.equals(Hello.FENCED)) {
                context.fencedBy().complete(link.peer());
            }
        }
        fail("it refuses: " + reason);
    }

    private void prove(Channel open, byte[] requested) {
        Optional<ClusterSecret> secret = context.secret();
        if (secret.isEmpty()) {
            fail("it requires the cluster secret, and this node has none");
            return;
        }
        challenge = requested;
        nonce = ClusterSecret.nonce(context.randomness());
        byte[] proof = secret.get().proof(ClusterSecret.Side.DIALLED, self, challenge, nonce);
        byte[] payload = Arrays.copyOf(nonce, nonce.length + proof.length);
        System.arraycopy(proof, 0, payload, nonce.length, proof.length);
        open.writeAndFlush(SocketSetup.encode(open, Message.handshake(Message.Kind.PROOF, payload)));
    }

    private void check(byte[] proof) {
        proven = nonce.length > 0
                && context.secret()
                        .filter(secret -> secret.isProof(proof, ClusterSecret.Side.ACCEPTED, self, challenge, nonce))
                        .isPresent();
    }

    @Override
    public void channelInactive(ChannelHandlerContext handler) {
        fail("it closed the connection during the handshake");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext handler, Throwable failure) {
        Tasks.report(failure);
        fail(Failures.describe(failure));
    }

    private void connect(Address target, InetSocketAddress found) {
        if (over) {
            return;
        }
        if (found.isUnresolved()) {
            fail("the name " + target.host() + " is not known");
            return;
        }
        if (!context.shapeTowards(link.peer()).cut()) {
            context.beacons().send(found);
        }
        ChannelFuture connecting = context.wire().dial(link.loop(), found, this);
        channel = connecting.channel();
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                fail(Failures.describe(done.cause()), isRefusal(done.cause()));
            }
        });
    }

    /** Only a refused connection proves that the port is closed; a timeout may mean anything. */
    private static boolean isRefusal(Throwable failure) {
        return failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
    }

    private void greet(ChannelHandlerContext handler) {
        if (!over) {
            link.connector().shape(handler.channel());
            handler.channel().writeAndFlush(SocketSetup.encode(handler.channel(), self.encode()));
        }
    }

    private void receive(Channel open, Hello peer) {
        Optional<String> rejection = context.rejectionFor(peer)
                .or(this::unproven)
                .or(() -> unexpectedPeer(peer))
                .or(() -> context.wire().misnamed(open, peer.node()));
        if (rejection.isPresent()) {
            fail(rejection.get());
            return;
        }
        over = true;
        if (deadline != null) {
            deadline.cancel(false);
        }
        link.connector().dialed(open, this, peer);
    }

    /** Another process may have taken over the peer's port. */
    private Optional<String> unproven() {
        return proven || context.secret().isEmpty()
                ? Optional.empty()
                : Optional.of("the remote listener failed to authenticate with the cluster secret");
    }

    private Optional<String> unexpectedPeer(Hello peer) {
        return peer.node().equals(link.peer())
                ? Optional.empty()
                : Optional.of("the node at this address calls itself " + peer.node());
    }

    private void fail(String reason) {
        fail(reason, false);
    }

    private void fail(String reason, boolean connectionRefused) {
        if (!over) {
            abandon();
            link.connector().dialFailed(reason, connectionRefused);
        }
    }
}

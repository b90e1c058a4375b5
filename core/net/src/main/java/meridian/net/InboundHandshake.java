package meridian.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.net.Message.Kind;
import meridian.net.WarningLimiter.Cause;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * The handshake of an incoming connection. Any error closes it with a logged reason, and affects no other connection.
 */
final class InboundHandshake extends SimpleChannelInboundHandler<Message> {
    /** In characters; a refusal must fit the handshake size limit. */
    private static final int REFUSAL_LENGTH_MAX = 300;

    private final LinkContext context;
    private final Peers peers;
    private final Channel channel;
    private final Runnable whenOver;

    private @Nullable Future<?> deadline;
    private @Nullable Hello peer;
    private byte[] challenge = {};
    private byte[] proof = {};
    private boolean ended;

    /** @param whenOver runs once when the handshake succeeds or fails */
    InboundHandshake(LinkContext context, Peers peers, Channel channel, Runnable whenOver) {
        this.context = context;
        this.peers = peers;
        this.channel = channel;
        this.whenOver = whenOver;
    }

    Channel channel() {
        return channel;
    }

    boolean isOpen() {
        return channel.isActive();
    }

    /** The peer's hello, once it is offered to a link. */
    Hello peer() {
        return Objects.requireNonNull(peer, "a handshake was offered before its hello");
    }

    void accept(Hello self) {
        writeProof();
        channel.writeAndFlush(SocketSetup.encode(channel, self.encode()));
    }

    /** There is one only after the peer has authenticated. */
    private void writeProof() {
        if (proof.length > 0) {
            channel.write(SocketSetup.encode(channel, Message.handshake(Kind.PROOF, proof)));
        }
    }

    /** Sends the reason to the peer, and closes. */
    void refuse(String reason) {
        String text = reason.length() <= REFUSAL_LENGTH_MAX ? reason : reason.substring(0, REFUSAL_LENGTH_MAX);
        Message refusal = Message.handshake(Kind.REFUSAL, Bytes.utf8(text).array());
        writeProof();
        channel.writeAndFlush(SocketSetup.encode(channel, refusal)).addListener(ChannelFutureListener.CLOSE);
    }

    /** The peer's text, sanitized for logging. */
    static String refusalText(Message refusal) {
        return Bytes.wrap(refusal.payload()).toUtf8().replaceAll("\\p{Cntrl}", "?");
    }

    @Override
    public void handlerAdded(ChannelHandlerContext handler) {
        long most = context.limits().handshakeTimeout().toMillis();
        deadline = handler.executor()
                .schedule(
                        () -> end(Cause.SLOW_HANDSHAKE, "it did not finish the handshake within " + most + " ms"),
                        most,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext handler) {
        if (deadline != null) {
            deadline.cancel(false);
        }
        whenOver.run();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext handler, Message message) {
        switch (message.kind()) {
            case HELLO -> receive(message);
            case PROOF -> check(message);
            case CHALLENGE, REFUSAL, REQUEST, REPLY, FAILURE, PING, PONG ->
                throw new ProtocolViolation("it sent no hello");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext handler, Throwable failure) {
        Tasks.report(failure);
        end(Cause.BROKEN_HANDSHAKE, Failures.describe(failure));
    }

    private void receive(Message hello) {
        if (peer != null) {
            throw new ProtocolViolation("it sent a second hello");
        }
        try {
            Hello reported = Hello.decode(hello.payload());
            peer = reported;
            // A peer stops when it is told that it is fenced, so it believes that only after the authentication.
            Optional<String> rejection = context.rejectionFor(reported)
                    .filter(reason -> !reason.equals(Hello.FENCED))
                    .or(() -> context.wire().misnamed(channel, reported.node()));
            if (rejection.isPresent()) {
                throw new ProtocolViolation(rejection.get());
            }
            if (context.secret().isPresent()) {
                challenge = ClusterSecret.nonce(context.randomness());
                channel.writeAndFlush(SocketSetup.encode(channel, Message.handshake(Kind.CHALLENGE, challenge)));
            } else {
                admit(reported);
            }
        } catch (ProtocolViolation e) {
            turnAway(e);
        }
    }

    private void turnAway(ProtocolViolation violation) {
        context.complaints().warn(Cause.UNWELCOME, host(channel), Failures.describe(violation));
        refuse(Failures.describe(violation));
    }

    private void check(Message message) {
        Hello reported = peer;
        ClusterSecret secret = context.secret().orElse(null);
        byte[] given = message.payload();
        if (reported == null || secret == null || challenge.length == 0 || given.length <= ClusterSecret.NONCE_BYTES) {
            throw new ProtocolViolation("it sent an unrequested proof");
        }
        byte[] requested = challenge;
        challenge = new byte[0];
        byte[] nonce = Arrays.copyOf(given, ClusterSecret.NONCE_BYTES);
        byte[] its = Arrays.copyOfRange(given, ClusterSecret.NONCE_BYTES, given.length);
        try {
            if (!secret.isProof(its, ClusterSecret.Side.DIALLED, reported, requested, nonce)) {
                throw new ProtocolViolation("it failed to authenticate with the cluster secret");
            }
            proof = secret.proof(ClusterSecret.Side.ACCEPTED, reported, requested, nonce);
            admit(reported);
        } catch (ProtocolViolation e) {
            turnAway(e);
        }
    }

    private void admit(Hello reported) {
        if (context.rejectionFor(reported).equals(Optional.of(Hello.FENCED))) {
            context.complaints().warn(Cause.UNWELCOME, host(channel), "it is the former member " + reported.node());
            refuse(Hello.FENCED);
            return;
        }
        peers.offered(reported.node()).ifPresentOrElse(this::offer, () -> {
            throw new ProtocolViolation(
                    context.limits().peers().exceeded(context.limits().peersMax() + 1L));
        });
    }

    /** Moves the connection to its link's event loop. The peer sends nothing until it gets a response. */
    private void offer(Link link) {
        EventLoop owner = link.loop();
        if (owner.inEventLoop()) {
            link.connector().offered(this);
            return;
        }
        channel.deregister()
                .addListener(_ -> owner.register(channel).addListener(moved -> {
                    if (moved.isSuccess()) {
                        link.connector().offered(this);
                    } else {
                        channel.close();
                    }
                }));
    }

    private void end(Cause cause, String reason) {
        if (!ended) {
            ended = true;
            context.complaints().warn(cause, host(channel), reason);
            channel.close();
        }
    }

    /** The remote host, without the ephemeral port. */
    static String host(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "unknown";
    }
}

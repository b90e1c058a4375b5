package meridian.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import meridian.base.Backoff;
import meridian.net.WarningLimiter.Cause;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the connection that a link uses. Either side may dial. On a simultaneous dial, the connection of the node
 * with the smaller id is kept: that node holds the other's attempt until its own has succeeded or failed, while the
 * other abandons its own attempt as soon as it sees the first. No request is sent before a connection is agreed, so
 * none is lost. Owned by the link's event loop.
 */
final class Connector {
    private static final Logger LOG = LoggerFactory.getLogger(Connector.class);

    private final Link link;
    private final LinkContext context;
    private final Backoff backoff;

    private @Nullable Address address;
    private @Nullable Address suggested;
    private volatile @Nullable Connection connection;
    private volatile boolean connectionRefused;
    private @Nullable OutboundHandshake dial;
    private @Nullable InboundHandshake held;
    private @Nullable Future<?> pause;

    /** The offer of another process of the peer. It is accepted if the present connection ends without answering a ping. */
    private @Nullable InboundHandshake rival;

    private long rivalPingNanos;

    /** Completes when the next connection is established, or the next dial has failed. It says which. */
    private CompletableFuture<Boolean> attempt = new CompletableFuture<>();

    private long latestDial;
    private int failures;
    private boolean wanted;
    private boolean retired;

    Connector(Link link, LinkContext context) {
        this.link = link;
        this.context = context;
        this.backoff = new Backoff(
                context.limits().reconnectPauseMin(), context.limits().reconnectPauseMax(), context.randomness());
    }

    @Nullable
    Connection connection() {
        return connection;
    }

    /** Any thread. */
    boolean isConnected() {
        return connection != null;
    }

    /** Any thread. Whether the last connection attempt was refused. */
    boolean isConnectionRefused() {
        return connectionRefused;
    }

    void meet(Address whereTo) {
        boolean moved = !whereTo.equals(address);
        address = whereTo;
        if (moved) {
            retryNow();
        }
    }

    void suggest(Address whereTo) {
        suggested = whereTo;
        retryNow();
    }

    /** There is something to send: from now on the link is kept connected. */
    void want() {
        wanted = true;
        dialIfIdle();
    }

    /** Dials unless it is connected, and tells whether that has led to a connection. */
    CompletableFuture<Boolean> tryToConnect() {
        if (connection != null || retired) {
            return CompletableFuture.completedFuture(connection != null);
        }
        wanted = true;
        retryNow();
        return attempt;
    }

    void dialed(Channel channel, ChannelHandler handshake, Hello peer) {
        dial = null;
        establish(channel, handshake, peer);
        refuseHeld("it is connected already");
    }

    /** @param refused whether the connection was refused */
    void dialFailed(String reason, boolean refused) {
        dial = null;
        // The peer may run at its other address.
        boolean triedSuggestion = suggested != null && !suggested.equals(address) && failures % 2 == 1;
        connectionRefused = triedSuggestion ? connectionRefused && refused : refused;
        InboundHandshake offer = held;
        if (offer != null && offer.isOpen() && !isCut()) {
            held = null;
            accept(offer);
            return;
        }
        link.reportError(Cause.UNREACHABLE, reason);
        failures++;
        dialAfterPause();
        endAttempt(false);
    }

    /** The peer has dialed, sent its hello, and waits for a response. */
    void offered(InboundHandshake offer) {
        Connection current = connection;
        if (!offer.isOpen()) {
            return;
        }
        if (retired) {
            offer.refuse("the peer was removed");
        } else if (isCut()
                || (current == null && dial != null && context.config().self().compareTo(link.peer()) < 0)) {
            refuseHeld("it has reconnected");
            held = offer;
        } else if (current != null && !offer.peer().supersedes(current.peer())) {
            offer.refuse("it is connected already");
        } else if (current != null
                && offer.peer().incarnation() != current.peer().incarnation()) {
            refuseRival("it has reconnected");
            rival = offer;
            rivalPingNanos = link.ticker().nanos();
            link.respond(current, Message.ping(rivalPingNanos));
        } else {
            accept(offer);
        }
    }

    /** The connected process has answered a ping. If a rival had dialed before that was sent, both are running. */
    void ponged(long pingNanos) {
        if (rival != null && pingNanos - rivalPingNanos >= 0) {
            String host = InboundHandshake.host(rival.channel());
            link.reportError(Cause.UNWELCOME, Hello.DUPLICATE + "; the second one is at " + host);
            context.clones().put(link.peer(), new NettyTransport.Clone(link.peer(), host, pingNanos));
            refuseRival(Hello.DUPLICATE);
        }
    }

    void lost(Connection gone, String reason) {
        if (gone == connection) {
            connection = null;
            LOG.info("Lost the connection to {}: {}", link.peer(), reason);
            link.interrupt("the connection was lost: " + reason);
            dialAfterPause();
            context.disconnectListeners().forEach(Runnable::run);
            InboundHandshake successor = rival;
            rival = null;
            if (successor != null) {
                offered(successor);
            }
        }
    }

    /** Closes the connection if this node would no longer accept the peer's hello. */
    void closeIfRejected() {
        Connection current = connection;
        if (current != null) {
            context.rejectionFor(current.peer()).ifPresent(reason -> {
                current.close(reason);
                lost(current, reason);
            });
        }
    }

    /** Outbound traffic was dropped for a while: reconnects, as after a real partition. */
    void healed() {
        refuseHeld("the link was cut");
        Connection current = connection;
        if (current != null) {
            current.close("the link was cut");
            lost(current, "the link was cut");
        }
        abandonDial();
        failures = 0;
        retryNow();
    }

    void retire(String reason) {
        retired = true;
        refuseHeld(reason);
        refuseRival(reason);
        endAttempt(false);
        cancelPause();
        abandonDial();
        Connection current = connection;
        connection = null;
        if (current != null) {
            current.close(reason);
        }
    }

    private void accept(InboundHandshake offer) {
        cancelPause();
        abandonDial();
        Connection old = connection;
        if (old != null) {
            refuseRival("it has reconnected");
            old.close("the peer has reconnected");
            connection = null;
            link.interrupt("the peer has reconnected");
        }
        shape(offer.channel());
        offer.accept(context.hello(link.peer(), latestDial));
        establish(offer.channel(), offer, offer.peer());
    }

    private void establish(Channel channel, ChannelHandler handshake, Hello peer) {
        failures = 0;
        connectionRefused = false;
        FrameDecoder decoder = channel.pipeline().get(FrameDecoder.class);
        decoder.handshakeOver();
        Connection established = new Connection(link, channel, decoder, peer);
        link.connected();
        connection = established;
        channel.pipeline().replace(handshake, Connection.class.getSimpleName(), established);

        LOG.info("Connected to {}", link.peer());
        // This node may have got its cluster id during the handshake.
        closeIfRejected();
        link.wake();
        endAttempt(true);
    }

    private void endAttempt(boolean connected) {
        CompletableFuture<Boolean> ended = attempt;
        attempt = new CompletableFuture<>();
        ended.complete(connected);
    }

    /** Adds the shaper, which delays and drops frames, to a new channel if shaping is allowed. */
    void shape(Channel channel) {
        if (context.config().shapingAllowed()) {
            String decoder = channel.pipeline().context(FrameDecoder.class).name();
            channel.pipeline()
                    .addBefore(
                            decoder,
                            "shaper",
                            new LinkShaper(
                                    () -> context.shapeTowards(link.peer()), context.ticker(), context.randomness()));
        }
    }

    private void dialIfIdle() {
        Address target = suggested != null && failures % 2 == 1 ? suggested : address;
        if (wanted && !retired && connection == null && dial == null && pause == null && target != null) {
            latestDial = context.dials().incrementAndGet();
            OutboundHandshake handshake = new OutboundHandshake(link, context, context.hello(link.peer(), latestDial));
            dial = handshake;
            handshake.start(target);
        }
    }

    private void dialAfterPause() {
        if (wanted && !retired && pause == null) {
            pause = link.loop()
                    .schedule(this::retryNow, backoff.pause(failures + 1).toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void retryNow() {
        cancelPause();
        dialIfIdle();
    }

    private void abandonDial() {
        if (dial != null) {
            dial.abandon();
            dial = null;
        }
    }

    private void cancelPause() {
        if (pause != null) {
            pause.cancel(false);
            pause = null;
        }
    }

    private void refuseHeld(String reason) {
        if (held != null) {
            held.refuse(reason);
            held = null;
        }
    }

    private void refuseRival(String reason) {
        if (rival != null) {
            rival.refuse(reason);
            rival = null;
        }
    }

    private boolean isCut() {
        return context.shapeTowards(link.peer()).cut();
    }
}

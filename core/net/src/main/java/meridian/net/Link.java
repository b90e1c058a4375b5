package meridian.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import meridian.base.Address;
import meridian.base.HeartbeatHistory;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.net.Message.Kind;
import meridian.net.TransportException.Delivery;
import meridian.net.WarningLimiter.Cause;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state between this node and one peer: pending calls, the send queue and the connection. Owned by one event loop;
 * thread-safe methods are marked.
 */
final class Link {
    private static final Logger LOG = LoggerFactory.getLogger(Link.class);

    /** Bytes per socket write. More would only delay urgent messages. */
    private static final int BATCH_BYTES = FrameFormat.PIECE_BYTES_MAX;

    /** How late a timeout may be noticed. */
    private static final long SWEEP_PRECISION_NANOS = Duration.ofMillis(10).toNanos();

    /** A beacon counts for longer than a connection attempt takes with its backoff. */
    private static final Duration BEACON_TTL = Duration.ofSeconds(10);

    private final NodeId peer;
    private final EventLoop loop;
    private final LinkContext context;
    private final LinkBudget budget;
    private final Responder responder;
    private final Connector connector;
    private final Inbox inbox;
    private final Outbox outbox = new Outbox();
    private final PendingCalls pending = new PendingCalls();
    private final LinkTraffic traffic = new LinkTraffic();
    private final AtomicLong lastCall = new AtomicLong();

    private final HeartbeatHistory heartbeats;
    private volatile @Nullable Long beaconNanos;
    private @Nullable Future<?> sweep;
    private long sweepAtNanos;
    private @Nullable String retirement;

    Link(NodeId peer, LinkContext context) {
        this.peer = peer;
        this.loop = context.wire().nextLoop();
        this.context = context;
        this.heartbeats = new HeartbeatHistory(context.limits().pingInterval(), context.ticker());
        this.budget = new LinkBudget(context.limits());
        this.responder = new Responder(peer, context.services(), context.limits());
        this.connector = new Connector(this, context);
        this.inbox = new Inbox(loop, this::turn, outgoing -> drop(outgoing, "the transport is closed"));
    }

    NodeId peer() {
        return peer;
    }

    EventLoop loop() {
        return loop;
    }

    Connector connector() {
        return connector;
    }

    LinkLimits limits() {
        return context.limits();
    }

    Ticker ticker() {
        return context.ticker();
    }

    LinkTraffic traffic() {
        return traffic;
    }

    HeartbeatHistory heartbeats() {
        return heartbeats;
    }

    void connected() {
        traffic.connected();
        heartbeats.connected();
        beaconNanos = null;
    }

    /** Records a beacon from the peer, unless the link is connected. Any thread may call this. */
    void beaconReceived() {
        beaconNanos = connector.isConnected() ? null : ticker().nanos();
    }

    /** Queues a request, and returns its future reply. Any thread may call this. */
    CompletableFuture<byte[]> call(Service service, byte[] request, Duration timeout) {
        Call call = new Call(lastCall.incrementAndGet(), peer, service, ticker().nanos() + timeout.toNanos());
        Message message = new Message(Kind.REQUEST, service.lane(), service.number(), call.id(), request);
        Optional<String> refusal = budget.admitRequest(message);
        if (refusal.isPresent()) {
            call.fail(Delivery.NONE, refusal.get());
        } else {
            inbox.add(new Outgoing.Request(call, message));
        }
        return call.future();
    }

    /** Queues a message for this connection only: if it is lost, the peer's call has failed too. Any thread may call this. */
    void respond(Connection connection, Message message) {
        Optional<String> refusal = budget.admit(message);
        if (refusal.isEmpty()) {
            inbox.add(new Outgoing.Bound(connection, message));
        } else if (message.kind() == Kind.REPLY) {
            String reason = "the peer handled it, but could not queue its reply: " + refusal.get();
            respond(connection, message.failure(new Failure(Delivery.UNKNOWN, reason)));
        } else {
            connection.close("the send queue to the peer is full: " + refusal.get());
        }
    }

    /** Any thread may read the status. */
    LinkStatus status(Address address) {
        Long beacon = beaconNanos;
        return new LinkStatus(
                peer,
                address,
                connector.isConnected(),
                connector.isConnectionRefused(),
                beacon != null && ticker().since(beacon).compareTo(BEACON_TTL) < 0,
                heartbeats.phi(),
                context.shapeTowards(peer),
                traffic.roundTrip(),
                traffic.bytesSent(),
                traffic.bytesReceived(),
                traffic.reconnects(),
                budget.requests());
    }

    /** Tells the link that something can be sent now that could not before. Any thread may call this. */
    void wake() {
        inbox.wake();
    }

    /** Runs a task on the event loop, unless that has stopped. Any thread may call this. */
    void run(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("Closed the link to {}", peer, e);
        }
    }

    /** Fails pending and future calls, and closes the connection permanently. Any thread may call this. */
    CompletableFuture<?> retire(String reason) {
        CompletableFuture<?> over = new CompletableFuture<>();
        run(() -> {
            retirement = reason;
            connector.retire(reason);
            interrupt(reason);
            over.complete(null);
        });
        return over;
    }

    void reportError(Cause cause, String reason) {
        context.complaints().warn(cause, peer.name(), reason);
    }

    void requested(Connection connection, Message request) {
        responder.respond(request).thenAccept(response -> respond(connection, response));
    }

    void replied(long id, byte[] reply) {
        settle(id, call -> call.reply(reply));
    }

    void failed(long id, Failure failure) {
        settle(id, call -> call.fail(failure));
    }

    /** Drops the queued messages and fails the pending calls, because the connection is lost. */
    void interrupt(String reason) {
        outbox.clear(budget::unqueued);
        for (Call call : pending.removeAll()) {
            budget.requestOver();
            call.interrupt(reason);
        }
    }

    private void turn() {
        inbox.drain(this::take);
        if (!pending.isEmpty()) {
            connector.want();
        }
        Connection connection = connector.connection();
        if (connection != null) {
            write(connection);
        }
    }

    private void take(Outgoing outgoing) {
        switch (outgoing) {
            case Outgoing.Request request -> {
                if (retirement == null) {
                    pending.add(request.call());
                    sweepBy(request.call().deadlineNanos());
                    outbox.add(request);
                } else {
                    drop(request, retirement);
                }
            }
            case Outgoing.Bound bound -> {
                if (bound.connection() == connector.connection()) {
                    outbox.add(bound);
                } else {
                    budget.unqueued(bound);
                }
            }
        }
    }

    /** Writes while the socket is writable, and flushes once. */
    private void write(Connection connection) {
        boolean written = false;
        while (!outbox.isEmpty() && connection.isWritable()) {
            ByteBuf batch = connection.buffer((int) Math.min(outbox.bytes(), BATCH_BYTES + FrameFormat.HEAD_BYTES));
            outbox.fill(batch, BATCH_BYTES, budget::unqueued);
            connection.write(batch);
            written = true;
        }
        if (written) {
            connection.flush();
        }
    }

    private void drop(Outgoing outgoing, String reason) {
        budget.unqueued(outgoing);
        if (outgoing instanceof Outgoing.Request request) {
            budget.requestOver();
            request.call().fail(Delivery.NONE, reason);
        }
    }

    private void settle(long id, Consumer<Call> how) {
        // A missing call has already failed; a late reply is ignored.
        pending.remove(id).ifPresent(call -> {
            budget.requestOver();
            how.accept(call);
        });
    }

    /** One timer serves all calls, and is set for the earliest deadline. */
    private void sweepBy(long deadlineNanos) {
        if (sweep != null) {
            if (sweepAtNanos - deadlineNanos <= SWEEP_PRECISION_NANOS) {
                return;
            }
            sweep.cancel(false);
        }
        sweepAtNanos = deadlineNanos;
        long delay = Math.max(deadlineNanos - ticker().nanos(), SWEEP_PRECISION_NANOS);
        sweep = loop.schedule(this::sweep, delay, TimeUnit.NANOSECONDS);
    }

    private void sweep() {
        sweep = null;
        Set<Call> overdue = pending.removeOverdue(ticker().nanos());
        if (!overdue.isEmpty()) {
            outbox.removeIf(
                    outgoing -> outgoing instanceof Outgoing.Request request && overdue.contains(request.call()),
                    budget::unqueued);
        }
        // Only after their budget is released: a notified caller may retry immediately.
        for (Call call : overdue) {
            budget.requestOver();
            call.expire();
        }
        pending.earliestDeadline().ifPresent(this::sweepBy);
    }
}

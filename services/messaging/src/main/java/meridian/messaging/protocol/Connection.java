package meridian.messaging.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.ShrinkingMap;
import meridian.cluster.ResourceType;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Interest;
import meridian.messaging.route.Message;
import meridian.messaging.route.Stats;
import meridian.messaging.route.Subject;
import meridian.messaging.route.Subscription;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Serves one client of the NATS protocol. */
final class Connection extends SimpleChannelInboundHandler<ByteBuf> implements Parser.Handler {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final int SID_LENGTH_MAX = 64;
    private static final int PINGS_MAX = 2;

    /** This much work takes a few milliseconds; see {@link Router#work}. */
    private static final int WORK_PER_TURN = 50_000;

    private static final Bytes NO_JETSTREAM =
            Bytes.utf8("{\"error\":{\"code\":503,\"err_code\":10076,\"description\":\"JetStream not enabled\"}}");

    final Output output;
    private final Server server;
    private final Broker broker;
    private final Server.Arrival arrival;
    private final Channel channel;
    private final Input input = new Input();
    private final Map<Bytes, Subscriber> subscriptions = new ShrinkingMap<>();
    private ConnectOptions options = ConnectOptions.DEFAULT;
    private State state = State.NEW;
    private Caller caller;
    private Rights rights;
    private boolean pinged;
    private int pauses;
    private long workAtRead;
    private CompletableFuture<?> drained = CompletableFuture.completedFuture(true);
    private long silentSeconds;
    private long published;
    private long delivered;

    private enum State {
        NEW,
        OPEN,
        CLOSED
    }

    private final class Subscriber implements Subscription.Local {
        private final Interest interest;
        private final Bytes sid;
        private long count;
        private long limit = Long.MAX_VALUE;

        Subscriber(Interest interest, Bytes sid) {
            this.interest = interest;
            this.sid = sid;
        }

        @Override
        public Interest interest() {
            return interest;
        }

        @Override
        public boolean belongsTo(Object connection) {
            return Connection.this.equals(connection);
        }

        @Override
        public void deliver(Message message) {
            if (count < limit) {
                delivered++;
                broker.stats().add(Stats.Total.DELIVERED, 1);
                if (++count == limit) {
                    endAfter(0);
                }
                send(message, sid);
            }
        }

        void endAfter(long messages) {
            limit = messages;
            if (count >= limit && subscriptions.remove(sid, this)) {
                broker.router().remove(this);
            }
        }
    }

    Connection(Server server, Server.Arrival arrival, Optional<String> certificateName) {
        this.server = server;
        this.broker = server.broker;
        this.arrival = arrival;
        this.channel = arrival.client().channel();
        this.output = new Output(channel, server.outputMemory, broker.flow());
        this.caller = certificateName.<Caller>map(Caller.Certified::new).orElseGet(() -> server.anonymous(arrival));
        this.rights = new Rights(broker, caller);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        silentSeconds = 0;
        receive(bytes);
    }

    private void receive(ByteBuf bytes) {
        if (state == State.CLOSED) {
            return;
        }
        try {
            int before = input.bytes();
            workAtRead = broker.router().work();
            boolean progress = input.parse(bytes, server.scratch, server.parser, this);
            if (before > 0 && progress) {
                server.releaseInput(channel);
            }
            if (input.bytes() > 0) {
                server.holdInput(channel, input.bytes(), state == State.OPEN);
            }
        } catch (ProtocolError e) {
            fail(String.valueOf(e.getMessage()));
        }
        if (input.bytes() > Subject.LENGTH_MAX && pauses == 0 && bytes.writerIndex() > 0) {
            broker.flow().written(server.admission);
        }
        CompletableFuture<?> resumed = broker.flow().flush();
        if (!resumed.isDone()) {
            pauseUntil(resumed);
        }
    }

    /** Neither reads nor parses meanwhile. The timer lets the other connections have their turn first. */
    private CompletableFuture<?> pauseUntil(CompletableFuture<?> event) {
        pauses++;
        channel.config().setAutoRead(false);
        return event.thenRunAsync(this::resume, task -> channel.eventLoop().schedule(task, 1, TimeUnit.MILLISECONDS));
    }

    private void resume() {
        if (--pauses == 0) {
            channel.config().setAutoRead(true);
            receive(Unpooled.EMPTY_BUFFER);
        }
    }

    /** A client that needs no credentials need not send {@code CONNECT}. */
    @Override
    public boolean accepts(Parser.Operation operation) {
        if (pauses > 0) {
            return false;
        }
        // A client that drains takes messages until the next PONG. A new subscription may reuse the id.
        boolean awaitsDrain =
                !drained.isDone() && (operation == Parser.Operation.PING || operation == Parser.Operation.SUB);
        if (awaitsDrain) {
            pauseUntil(drained);
            return false;
        }
        if (broker.router().work() - workAtRead > WORK_PER_TURN) {
            server.admission.countPaused(1);
            pauseUntil(CompletableFuture.completedFuture(true)).thenRun(() -> server.admission.countPaused(-1));
            return false;
        }
        if (state == State.NEW && operation != Parser.Operation.CONNECT) {
            open(caller, "");
        }
        if (operation == Parser.Operation.HPUB && state == State.OPEN && !options.headers()) {
            throw new ProtocolError("message headers not supported");
        }
        return state != State.CLOSED;
    }

    /** A second {@code CONNECT} changes only the options. */
    @Override
    public void connect(ConnectOptions given) {
        options = given.withoutLogin();
        if (state == State.OPEN
                || given.secret().isEmpty()
                || !broker.node().access().state().enabled()) {
            open(caller, given.user());
            confirm();
            return;
        }
        pauseUntil(broker.node()
                .access()
                .login(given.user(), given.secret(), arrival.address().host())
                .handle((user, failure) -> broker.flow().submit(() -> {
                    if (failure != null) {
                        // Clients stop reconnecting after repeated authorization errors.
                        close();
                    } else if (state == State.NEW) {
                        open(user.orElse(Caller.UNAUTHENTICATED), given.user());
                        confirm();
                    }
                }))
                .thenCompose(done -> done));
    }

    private void open(Caller user, String claimedName) {
        caller = user;
        rights = new Rights(broker, user);
        if (rights.mayConnect()) {
            state = State.OPEN;
            arrival.client().slot().requested();
            arrival.timeout().cancel(false);
            server.releaseInput(channel);
        } else {
            audit("connect", claimedName);
            fail(ProtocolError.AUTHORIZATION);
        }
    }

    @Override
    public void publish(Message message) {
        Subject reply = message.reply();
        if (options.pedantic() && !message.subject().isValidLiteral()) {
            error("Invalid Publish Subject");
        }
        if (!reply.isEmpty() && message.subject().text().startsWith("$JS.API.")) {
            confirm();
            respond(Message.of(reply, NO_JETSTREAM));
        } else if (!rights.mayPublish(message.subject())) {
            deny("publish", "Publish to", message.subject());
        } else if (!reply.isEmpty() && !rights.mayPublish(reply)) {
            // Otherwise a responder would publish there on this user's behalf.
            deny("publish", "Publish with Reply of", reply);
        } else {
            confirm();
            published++;
            if (!broker.publish(message, options.echo() ? null : this) && !reply.isEmpty() && options.noResponders()) {
                respond(Message.noResponders(reply));
            }
        }
    }

    private void respond(Message response) {
        broker.router().find(response.subject(), this).ifPresent(inbox -> send(response, ((Subscriber) inbox).sid));
    }

    @Override
    public void subscribe(Subject pattern, String queue, Bytes sid) {
        if (sid.length() > SID_LENGTH_MAX) {
            throw new ProtocolError(ProtocolError.PARSER);
        }
        Interest interest = new Interest(pattern, queue, rights.name());
        if (subscriptions.containsKey(sid)) {
            confirm();
        } else if (!pattern.isValidPattern()) {
            error("Invalid Subject");
        } else if (!rights.maySubscribe(pattern, broker.router())) {
            deny("subscribe", "Subscription to", pattern);
        } else if (subscriptions.size() >= broker.config().subscriptionsMax()
                || !broker.router().hasRoom(interest, true)
                || (!rights.isUnlimited() && broker.router().exceedsShare(interest))) {
            error("maximum subscriptions exceeded");
        } else {
            broker.router().add(subscriptions.computeIfAbsent(sid, _ -> new Subscriber(interest, sid)));
            confirm();
        }
    }

    @Override
    public void unsubscribe(Bytes sid, long after) {
        Optional.ofNullable(subscriptions.get(sid)).ifPresent(each -> {
            each.endAfter(after);
            if (after == 0 && !each.interest.queue().isEmpty()) {
                drained = broker.router().drain(each.interest, message -> send(message, sid));
            }
        });
        confirm();
    }

    /** Clients expect nothing but {@code PONG} after their first {@code PING}, so the other nodes' addresses follow it. */
    @Override
    public void ping() {
        send("PONG");
        if (!pinged) {
            pinged = true;
            if (server.hasClusterInfo()) {
                updateInfo();
            }
        }
    }

    void updateInfo() {
        if (pinged && options.asyncInfo()) {
            send(server.info(arrival, true));
        }
    }

    /** Applies a change of users or roles. */
    void reauthorize() {
        rights = new Rights(broker, caller);
        if (state == State.OPEN && !rights.mayConnect()) {
            fail("User Authentication Revoked");
        }
        for (Subscriber each : List.copyOf(subscriptions.values())) {
            if (!rights.maySubscribe(each.interest.pattern(), broker.router())) {
                each.endAfter(0);
                deny("subscribe", "Subscription to", each.interest.pattern());
            }
        }
    }

    /** Called once a second. */
    void checkTimeouts() {
        long interval = Math.max(1, broker.config().pingInterval().toSeconds());
        silentSeconds++;
        if (output.checkProgress() * 1000L >= broker.config().writeDeadline().toMillis()) {
            evict();
        } else if (silentSeconds >= (PINGS_MAX + 1) * interval) {
            fail("Stale Connection");
        } else if (silentSeconds % interval == 0 && state == State.OPEN) {
            send("PING");
        }
    }

    private void confirm() {
        if (options.verbose()) {
            send("+OK");
        }
    }

    private void deny(String action, String what, Subject subject) {
        audit(action, subject.toString());
        error("Permissions Violation for " + what + " \"" + subject.text() + "\"");
    }

    private void audit(String action, String target) {
        broker.node()
                .audit()
                .record(new AuditEntry(
                        rights.name(),
                        arrival.address().toString(),
                        "Messaging/" + action,
                        broker.node().residencies().loggable(ResourceType.SUBJECT.id(target), target),
                        AuditEntry.Outcome.REFUSED,
                        "permission denied"));
    }

    private void error(String text) {
        send("-ERR '" + text + "'");
    }

    private void send(String line) {
        if (state != State.CLOSED) {
            output.line(line);
            checkMemory();
        }
    }

    private void send(Message message, Bytes sid) {
        if (state != State.CLOSED) {
            output.message(message, sid, options.headers());
            checkMemory();
        }
    }

    private void checkMemory() {
        if (output.pending() > broker.config().pendingMax()) {
            evict();
        }
        if (server.outputMemory.isExceeded()) {
            server.freeOutputMemory();
        }
    }

    /**
     * Disconnects a slow consumer. Like NATS, it sends no error: that would follow data which the client does not read.
     */
    void evict() {
        LOG.warn(
                "Disconnected the slow consumer {} with {} pending",
                arrival.address(),
                Formats.bytes(output.pending()));
        broker.stats().add(Stats.Total.SLOW_CONSUMERS, 1);
        // Past the TLS handler, which would wait for its buffers to drain.
        channel.pipeline().firstContext().close();
        close();
    }

    void fail(String text) {
        error(text);
        close();
    }

    void close() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            output.flush();
            output.discard();
            List.copyOf(subscriptions.values()).forEach(each -> each.endAfter(0));
            server.closed(this);
            channel.close();
        }
    }

    ClientStatus status() {
        return new ClientStatus(
                arrival.id(),
                arrival.address().toString(),
                options.name(),
                rights.name(),
                subscriptions.size(),
                output.pending(),
                published,
                delivered);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        close();
        server.releaseInput(channel);
        broker.flow().flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        LOG.atLevel(cause instanceof IOException || cause instanceof DecoderException ? Level.DEBUG : Level.WARN)
                .log("Closing the connection of {}", arrival.address(), cause);
        close();
    }
}

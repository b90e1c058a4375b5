package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.cache.engine.Args;
import meridian.cache.engine.CallerText;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.ReplyMode;
import meridian.cache.engine.Slot;
import org.jspecify.annotations.Nullable;

/**
 * Routes a client's commands to several shards. Each command goes to the shard of its keys, or to all; replies are
 * returned in request order. Connection state is applied to all its sessions, and replayed in new ones. Pub/sub uses
 * the first shard.
 */
final class Router implements ClientHandler, ShardConnection.Listener, RoutedTransaction.Sender {
    private static final int HOME = 0;
    private static final long POLL_AGAIN_MILLIS = 50;
    private static final int RESPONSES_MAX = 10_000;
    private static final int UNAUTHENTICATED_RESPONSES_MAX = 16;
    private static final int UNREAD_MAX = 1 << 20;

    /** A client is disconnected when this many bytes of replies wait for an earlier one. */
    private static final int UNDELIVERED_MAX = 32 << 20;

    /** While this many bytes of replies wait, only the shard that owes the next reply continues. */
    private static final int UNDELIVERED_WINDOW = 1 << 20;

    /** These commands change the meaning of other replies, so those must arrive first. */
    private static final Set<String> ALONE = Set.of(
            "auth",
            "client",
            "hello",
            "reset",
            "select",
            "subscribe",
            "psubscribe",
            "ssubscribe",
            "unsubscribe",
            "punsubscribe",
            "sunsubscribe");

    /** Channels on which each shard publishes its own keyspace notifications. */
    private static final String KEY_EVENTS = "__key";

    private final CacheCluster cacheCluster;
    private final List<ApplicationCache> applications;
    private final Session.Line client;
    private final RequestDecoder decoder;
    private final InputBuffer incoming = new InputBuffer();
    private final ShardConnections shards;
    private final Deque<MergedReply> responses = new ArrayDeque<>();

    private final Subscriptions topics = new Subscriptions();
    private final RoutedTransaction transaction;
    private final ClientMemory.Account account;
    private boolean redirects;
    private Caller caller;
    private KeySlots slots;
    private boolean resp3;
    private ReplyMode replyMode = ReplyMode.ON;
    private byte @Nullable [][] postponed;
    private byte @Nullable [][] caching;
    private long undelivered;
    private long requests;
    private int turn;

    /** The shards that have yet to confirm a change of the connection's state. */
    private int unconfirmed;

    private boolean held;
    private boolean running;
    private boolean again;
    private boolean closing;
    private boolean ended;

    Router(CacheCluster cacheCluster, Session.Line client, Caller caller) {
        this.cacheCluster = cacheCluster;
        this.client = client;
        this.caller = caller;
        this.decoder = new RequestDecoder(cacheCluster.around().requestMax());
        this.applications = cacheCluster.applicationsFor(caller);
        this.slots = KeySlots.of(cacheCluster, applications, caller);
        this.shards = new ShardConnections(() -> slots, client, this);
        this.transaction = new RoutedTransaction(() -> slots, this);
        this.account = cacheCluster.around().clientMemory().open(this::end, client);
        this.redirects = cacheCluster.redirects();
    }

    @Override
    public void receive(ByteBuf data) {
        if (ended) {
            data.release();
        } else {
            incoming.add(data);
        }
    }

    @Override
    public void run() {
        again = true;
        if (ended) {
            return;
        }
        if (running) {
            // At once, or a session would not notice that the client does not read.
            deliver();
            return;
        }
        running = true;
        try {
            while (again && !ended) {
                again = false;
                takeCommands();
                incoming.trim();
                for (ShardConnection connection : shards.open()) {
                    again |= connection.sendRequests();
                    again |= connection.resume();
                }
                deliver();
            }
        } finally {
            running = false;
        }
        if (!ended) {
            // The rest of a long command must still be read.
            boolean isBusy = held || unconfirmed > 0 || postponed != null || isPipelineFull();
            client.listen(client.isReady()
                    && (!isBusy || incoming.bytes().readableBytes() < UNREAD_MAX)
                    && shards.open().stream().allMatch(ShardConnection::receives));
        }
    }

    private boolean isPipelineFull() {
        return responses.size() >= RESPONSES_MAX
                || (responses.size() >= UNAUTHENTICATED_RESPONSES_MAX && isUnauthenticated());
    }

    @Override
    public boolean acceptsReplies(ShardConnection connection) {
        return undelivered < UNDELIVERED_WINDOW || shards.hasOldestPendingRequest(connection);
    }

    private void takeCommands() {
        while (!ended && !held && unconfirmed == 0 && !closing && !isPipelineFull() && client.isReady()) {
            byte[][] args = postponed == null ? next() : postponed;
            postponed = null;
            if (args == null) {
                return;
            }
            Command command =
                    args.length == 0 ? null : cacheCluster.around().commands().find(args[0]);
            if (command != null && ALONE.contains(command.name()) && !responses.isEmpty()) {
                postponed = args;
                return;
            }
            if (args.length > 0 && !take(command, args)) {
                // The shard has no primary now, but will soon.
                postponed = args;
                held = true;
                client.later(POLL_AGAIN_MILLIS, this::release);
            } else if (args.length > 0) {
                replyMode = replyMode.afterCommand();
            }
        }
    }

    private byte @Nullable [][] next() {
        try {
            return decoder.next(incoming.bytes(), isUnauthenticated());
        } catch (RequestDecoder.Malformed e) {
            send("-ERR Protocol error: " + e.getMessage());
            closing = true;
            return null;
        }
    }

    /** Called when the command that had to run alone has completed. */
    private void release() {
        held = false;
        run();
    }

    /** Sends the complete replies to the client, in request order. */
    private void deliver() {
        List<ByteBuf> ready = new ArrayList<>();
        for (MergedReply first = responses.peek(); first != null && first.whole() != null; first = responses.peek()) {
            ByteBuf whole = Objects.requireNonNull(responses.remove().whole());
            undelivered -= whole.readableBytes();
            if (first.isMuted()) {
                whole.release();
            } else {
                ready.add(whole);
            }
            again = true;
        }
        if (!ready.isEmpty()) {
            client.send(Unpooled.wrappedBuffer(ready.toArray(ByteBuf[]::new)));
        }
        if ((closing && responses.isEmpty()) || undelivered > UNDELIVERED_MAX) {
            end();
            client.close();
        }
        account.update(heldBytes());
    }

    private long heldBytes() {
        long bytes = incoming.heldBytes() + decoder.heldBytes() + transaction.heldBytes() + topics.heldBytes();
        for (byte[][] command : shards.sessionState().values()) {
            bytes += Args.bytes(command);
        }
        return bytes + Args.bytes(postponed) + Args.bytes(caching) + undelivered;
    }

    @Override
    public void send(String line) {
        respond(0, _ -> Replies.text(line), _ -> {});
    }

    /** Reserves the place of the client's next reply. */
    private MergedReply respond(int parts, Replies.Merge merge, Consumer<ByteBuf> then) {
        MergedReply response =
                new MergedReply(parts, merge, replyMode != ReplyMode.ON, bytes -> undelivered += bytes, then);
        responses.add(response);
        return response;
    }

    // Sessions.

    /** Returns false if one of them has no primary now. */
    private boolean canRequest(IntStream numbers) {
        return numbers.allMatch(this::canRequest);
    }

    private void request(int shard, byte[][] args, int replies, ShardConnection.Taker taker) {
        ShardConnection connection = shards.get(shard, caller);
        if (connection == null) {
            // It had a primary a moment ago: the client reconnects, as whenever a shard moves.
            client.close();
        } else {
            connection.request(++requests, args, replies, taker);
        }
    }

    @Override
    public void ignore(int shard, byte[]... args) {
        request(shard, args, 1, ShardConnection.Taker.DISCARD);
    }

    @Override
    public boolean canRequest(int shard) {
        return shards.get(shard, caller) != null;
    }

    /** Returns false if the shard has no primary now. */
    @Override
    public boolean forward(int shard, byte[][] args) {
        return forward(shard, args, 1, _ -> {});
    }

    private boolean forward(int shard, byte[][] args, int replies, Consumer<ByteBuf> then) {
        if (!canRequest(shard)) {
            return false;
        }
        MergedReply response = respond(1, Replies::first, then);
        request(shard, args, replies, response.part(0));
        return true;
    }

    /** Sends a command to the first shard, and runs nothing else until that has replied. */
    private boolean forwardAlone(byte[][] args, int replies, Consumer<ByteBuf> then) {
        boolean can = forward(HOME, args, replies, reply -> {
            held = false;
            again = true;
            then.accept(reply);
        });
        held |= can;
        return can;
    }

    /** Repeats the command that ran alone on another shard, and delays its reply until that has applied it. */
    private void repeatOn(int shard, byte[][] args, int replies) {
        unconfirmed++;
        MergedReply confirmation =
                new MergedReply(1, Replies::first, true, bytes -> undelivered += bytes, _ -> unconfirmed--);
        responses.addFirst(confirmation);
        request(shard, args, replies, confirmation.part(0));
    }

    // Commands.

    /** Returns false if it cannot be done yet. */
    private boolean take(@Nullable Command command, byte[][] args) {
        if (command == null || !command.takes(args.length) || (mistakesNews() && !command.is(Flag.PUBSUB))) {
            // The shard reports the error.
            transaction.corrupt();
            return forward(HOME, args);
        }
        if (!applications.equals(cacheCluster.applicationsFor(caller))) {
            // The client reconnects, as whenever a shard moves.
            closing = true;
            return true;
        }
        Optional<String> refusal = slots.refusal(command, args).filter(_ -> !isUnauthenticated());
        if (refusal.isPresent()) {
            transaction.corrupt();
            send("-" + refusal.get());
            return true;
        }
        if (redirects && redirect(command, args)) {
            return true;
        }
        if (transaction.isOpen() && ALONE.contains(command.name()) && !command.is(Flag.IMMEDIATE)) {
            transaction.refuse(command);
            return true;
        }
        return switch (command.name()) {
            case "quit" -> {
                send("+OK");
                closing = true;
                yield true;
            }
            case "auth", "hello", "reset" -> introduce(command.name(), args);
            case "select" -> setSessionState("select", args);
            case "client" -> client(args);
            case "multi" -> {
                transaction.begin();
                yield true;
            }
            case "discard", "exec" -> transaction.end(args, command.name().equals("exec"));
            case "watch", "unwatch" -> transaction.watch(command, args);
            default -> {
                if (ALONE.contains(command.name())) {
                    yield subscribe(command.name(), args);
                }
                yield transaction.isOpen() ? transaction.queue(command, args) : route(command, args);
            }
        };
    }

    /** Returns false if the command is served here. An unauthenticated client is told to log in, and not where keys are. */
    private boolean redirect(Command command, byte[][] args) {
        OptionalInt slot = Route.slot(args, command.keys().find(args), slots);
        Optional<String> primary = slot.orElse(Slot.COUNT) < Slot.COUNT && !isUnauthenticated()
                ? cacheCluster.elsewhere(slot.getAsInt())
                : Optional.empty();
        primary.ifPresent(address -> {
            transaction.corrupt();
            send("-MOVED " + slot.getAsInt() + " " + address);
        });
        return primary.isPresent();
    }

    private boolean isUnauthenticated() {
        return cacheCluster
                .around()
                .rules()
                .isUnauthenticated(caller, client.origin().isLocal());
    }

    private boolean route(Command command, byte[][] args) {
        switch (Route.of(command, args, slots, ++turn)) {
            case Route.Refused(String why) -> send("-" + why);
            case Route.One(int shard) -> {
                if (!canRequest(shard)) {
                    return false;
                }
                if (caching != null) {
                    sendCaching(IntStream.of(shard));
                }
                boolean waits = command.is(Flag.BLOCKING);
                held |= waits;
                forward(shard, args, 1, _ -> {
                    held &= !waits;
                    again = true;
                });
            }
            case Route.Several(List<Route.Part> parts, Replies.Merge merge) -> {
                // Each shard checks only its own keys, so the others would apply their parts of a refused command.
                Optional<String> denial = cacheCluster.around().rules().denial(caller, client.origin(), command, args);
                if (denial.isPresent()) {
                    caching = null;
                    send("-" + denial.get());
                    return true;
                }
                if (!canRequest(parts.stream().mapToInt(Route.Part::shard))) {
                    return false;
                }
                sendCaching(parts.stream().mapToInt(Route.Part::shard));
                MergedReply response = respond(parts.size(), merge, _ -> {});
                for (int i = 0; i < parts.size(); i++) {
                    request(parts.get(i).shard(), parts.get(i).array(), 1, response.part(i));
                }
            }
        }
        return true;
    }

    // Connection state.

    @Override
    public void sendCaching(IntStream numbers) {
        byte[][] pending = caching;
        caching = null;
        if (pending != null) {
            numbers.forEach(shard -> ignore(shard, pending));
        }
    }

    /** The login and the protocol version apply to all sessions. */
    private boolean introduce(String name, byte[][] args) {
        replyMode = name.equals("reset") ? ReplyMode.ON : replyMode;
        return forwardAlone(args, 1, reply -> {
            if (Replies.isError(reply)) {
                return;
            }
            shards.closeFrom(HOME + 1);
            if (name.equals("reset")) {
                shards.sessionState().clear();
                topics.clear();
                transaction.end();
                resp3 = false;
                redirects = cacheCluster.redirects();
            } else if (name.equals("hello") && args.length > 1) {
                resp3 = text(args[1]).equals("3");
                shards.sessionState().put(name, new byte[][] {args[0], args[1]});
            }
            held = true;
            request(HOME, Args.of("acl", "whoami", "caller"), 1, (who, _) -> {
                if (Replies.isError(who)) {
                    caller = Caller.ANONYMOUS;
                } else {
                    String line = who.toString(StandardCharsets.UTF_8);
                    caller = CallerText.parse(
                            line.substring(line.indexOf('\n') + 1).strip());
                }
                slots = KeySlots.of(cacheCluster, applications, caller);
                who.release();
                held = false;
                again = true;
            });
        });
    }

    private static String text(byte[] word) {
        return new String(word, StandardCharsets.ISO_8859_1);
    }

    /** Runs a command such as SELECT in all current and future sessions of the client. */
    private boolean setSessionState(String about, byte[][] args) {
        return forwardAlone(args, 1, reply -> {
            if (!Replies.isError(reply)) {
                shards.sessionState().put(about, args);
                IntStream.range(HOME + 1, shards.size())
                        .filter(shards::isOpen)
                        .forEach(shard -> repeatOn(shard, args, 1));
            }
        });
    }

    private boolean client(byte[][] args) {
        String about = text(args[1]).toLowerCase(Locale.ROOT);
        List<String> options = Arrays.stream(args)
                .map(word -> text(word).toLowerCase(Locale.ROOT))
                .toList();
        return switch (about) {
            case "caching" -> {
                caching = args;
                send("+OK");
                yield true;
            }
            case "no-redirect" -> {
                redirects = cacheCluster.redirects() && options.contains("off");
                send("+OK");
                yield true;
            }
            case "reply" -> {
                try {
                    replyMode = replyMode.change(args.length == 3 ? options.get(2) : "");
                    send("+OK");
                } catch (CommandError e) {
                    send("-" + e.getMessage());
                }
                yield true;
            }
            case "kill", "unblock" -> {
                // They would reach only the client's session on one shard.
                send("-ERR CLIENT " + about.toUpperCase(Locale.ROOT) + " is not supported in a sharded cache");
                yield true;
            }
            case "tracking" -> track(args, options);
            case "setname", "setinfo", "no-evict", "no-touch" ->
                setSessionState(about + (about.equals("setinfo") && args.length > 2 ? options.get(2) : ""), args);
            default -> forward(HOME, args);
        };
    }

    private boolean track(byte[][] args, List<String> options) {
        if (options.contains("redirect")) {
            send("-ERR keys are in several shards: use RESP3 instead of REDIRECT");
            return true;
        }
        // Broadcast tracking needs a session on every shard.
        return (!options.contains("bcast") || canRequest(IntStream.range(0, slots.listed())))
                && setSessionState("tracking", args);
    }

    // Pub/sub.

    private boolean subscribe(String name, byte[][] args) {
        List<String> named =
                topics.meant(name, Arrays.stream(args).skip(1).map(Router::text).toList());
        List<String> keyEvents =
                named.stream().filter(each -> each.startsWith(KEY_EVENTS)).toList();
        if (!keyEvents.isEmpty() && !canRequest(IntStream.range(0, slots.listed()))) {
            return false;
        }
        return forwardAlone(args, Math.max(1, named.size()), reply -> {
            if (!Replies.isError(reply)) {
                topics.apply(name, named);
                for (int i = HOME + 1; i < slots.listed() && !keyEvents.isEmpty(); i++) {
                    repeatOn(
                            i,
                            Stream.concat(Stream.of(name), keyEvents.stream())
                                    .map(each -> each.getBytes(StandardCharsets.ISO_8859_1))
                                    .toArray(byte[][]::new),
                            keyEvents.size());
                }
            }
        });
    }

    @Override
    public boolean mistakesNews() {
        return !resp3 && (!topics.isEmpty() || unconfirmed > 0);
    }

    @Override
    public void news(ByteBuf message) {
        boolean unsubscribed = mistakesNews() && topics.isEmpty();
        if (ended || unsubscribed) {
            message.release();
        } else if (undelivered == 0) {
            client.send(message);
        } else {
            queueAfterReceivedReplies(message);
        }
    }

    /** An invalidation must not overtake the value that it invalidates, nor wait for a later command that blocks. */
    private void queueAfterReceivedReplies(ByteBuf message) {
        Deque<MergedReply> later = new ArrayDeque<>();
        while (!responses.isEmpty() && !responses.getLast().isStarted()) {
            later.addFirst(responses.removeLast());
        }
        responses.add(new MergedReply(0, _ -> message, false, bytes -> undelivered += bytes, _ -> {}));
        responses.addAll(later);
    }

    // Closing.

    /** A session without client state is reopened on demand. */
    @Override
    public void lost(ShardConnection connection) {
        if (!shards.remove(connection)) {
            return;
        }
        boolean free = connection.isIdle()
                && !closing
                && !isUnauthenticated()
                && !shards.sessionState().containsKey("tracking")
                && !transaction.holdsSession()
                && topics.isEmpty();

        connection.end();
        if (!free) {
            client.close();
        }
    }

    @Override
    public void end() {
        if (!ended) {
            ended = true;
            shards.closeFrom(0);
            responses.forEach(MergedReply::release);
            responses.clear();
            account.close();
            transaction.end();
            topics.clear();
            decoder.release();
            incoming.release();
        }
    }
}

package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.cache.engine.CallerText;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.Args;
import org.jspecify.annotations.Nullable;

/**
 * Talks to a client whose keys are in several shards. Each command goes to the shard that has its keys, or to all of them; the client
 * gets the replies in the order in which it has asked. What is about the client itself is done in all its sessions, and again in
 * each that is opened later. Messages are published and heard in the first shard.
 */
final class Router implements ClientHandler, ShardConnection.Owner, RoutedTransaction.Sender {
    private static final int HOME = 0;
    private static final long POLL_AGAIN_MILLIS = 50;
    private static final int ANSWERS_MAX = 10_000;
    private static final int UNREAD_MAX = 1 << 20;

    /** Of replies that wait for an earlier one. */
    private static final int UNDELIVERED_MAX = 32 << 20;

    /** They change what the replies to others mean, so these have to be there before. */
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

    /** Channels on which each shard tells what becomes of its own keys. */
    private static final String KEY_EVENTS = "__key";

    private final CacheCluster spread;
    private final Session.Line client;
    private final RequestDecoder decoder;
    private final InputBuffer incoming = new InputBuffer();
    private final List<@Nullable ShardConnection> arms;
    private final Deque<MergedReply> answers = new ArrayDeque<>();

    /** What is said in each new session, by what it is about. */
    private final Map<String, byte[][]> habits = new LinkedHashMap<>();

    private final Subscriptions topics = new Subscriptions();
    private final RoutedTransaction transaction;
    private final ClientMemory.Account account;
    private boolean redirects;
    private Caller caller;
    private boolean third;
    private byte @Nullable [][] postponed;
    private byte @Nullable [][] caching;
    private long undelivered;
    private int turn;
    private boolean held;
    private boolean running;
    private boolean again;
    private boolean closing;
    private boolean ended;

    Router(CacheCluster spread, Session.Line client, Caller caller) {
        this.spread = spread;
        this.client = client;
        this.caller = caller;
        this.decoder = new RequestDecoder(spread.around().requestMax());
        this.arms = new ArrayList<>(Arrays.asList(new ShardConnection[spread.caches().size()]));
        this.transaction = new RoutedTransaction(arms.size(), this);
        this.account = spread.around().clientMemory().open(this, client);
        this.redirects = spread.redirects();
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
                for (ShardConnection arm : open()) {
                    again |= arm.sendRequests();
                    again |= arm.resume();
                }
                deliver();
            }
        } finally {
            running = false;
        }
        if (!ended) {
            // Whoever waits for the rest of a long command has to hear it.
            boolean isBusy = held || postponed != null || answers.size() >= ANSWERS_MAX;
            client.listen(client.isReady()
                    && (!isBusy || incoming.bytes().readableBytes() < UNREAD_MAX)
                    && open().stream().allMatch(ShardConnection::hears));
        }
    }

    private void takeCommands() {
        while (!ended && !held && !closing && answers.size() < ANSWERS_MAX && client.isReady()) {
            byte[][] args = postponed == null ? next() : postponed;
            postponed = null;
            if (args == null) {
                return;
            }
            Command command =
                    args.length == 0 ? null : spread.around().commands().find(args[0]);
            if (command != null && ALONE.contains(command.name()) && !answers.isEmpty()) {
                postponed = args;
                return;
            }
            if (args.length > 0 && !take(command, args)) {
                // Nobody serves the shard now; somebody will soon.
                postponed = args;
                held = true;
                client.later(POLL_AGAIN_MILLIS, this::release);
            }
        }
    }

    private byte @Nullable [][] next() {
        try {
            return decoder.next(incoming.bytes(), isUnauthenticated());
        } catch (RequestDecoder.Malformed e) {
            say("-ERR Protocol error: " + e.getMessage());
            closing = true;
            return null;
        }
    }

    /** What had to be done alone is done. */
    private void release() {
        held = false;
        run();
    }

    /** In the order of the questions. */
    private void deliver() {
        List<ByteBuf> ready = new ArrayList<>();
        for (MergedReply first = answers.peek(); first != null && first.whole() != null; first = answers.peek()) {
            ByteBuf whole = Objects.requireNonNull(answers.remove().whole());
            undelivered -= whole.readableBytes();
            ready.add(whole);
            again = true;
        }
        if (!ready.isEmpty()) {
            client.send(Unpooled.wrappedBuffer(ready.toArray(ByteBuf[]::new)));
        }
        if ((closing && answers.isEmpty()) || undelivered > UNDELIVERED_MAX) {
            client.close();
        }
        account.update(heldBytes());
    }

    private long heldBytes() {
        long bytes = incoming.heldBytes() + decoder.heldBytes() + transaction.heldBytes() + topics.heldBytes();
        for (byte[][] habit : habits.values()) {
            bytes += Args.bytes(habit);
        }
        return bytes + Args.bytes(postponed) + Args.bytes(caching) + undelivered;
    }

    @Override
    public void say(String line) {
        answer(0, _ -> Replies.text(line), _ -> {});
    }

    /** The next one that the client gets. */
    private MergedReply answer(int parts, Replies.Merge merge, Consumer<ByteBuf> then) {
        MergedReply answer = new MergedReply(parts, merge, bytes -> undelivered += bytes, then);
        answers.add(answer);
        return answer;
    }

    // Sessions.

    private List<ShardConnection> open() {
        return arms.stream()
                .filter(Objects::nonNull)
                .map(Objects::requireNonNull)
                .toList();
    }

    /** Nothing if nobody serves the shard now. */
    private @Nullable ShardConnection arm(int shard) {
        ShardConnection known = arms.get(shard);
        if (known != null) {
            return known;
        }
        ShardConnection next = new ShardConnection(client, this);
        return spread.open(shard, next, caller)
                .map(conversation -> {
                    next.begin(conversation);
                    habits.values().forEach(args -> next.ask(args, 1, ShardConnection.Taker.DISCARD));
                    arms.set(shard, next);
                    return next;
                })
                .orElse(null);
    }

    /** Returns false if nobody serves one of them now. */
    private boolean canAsk(IntStream shards) {
        return shards.allMatch(this::canAsk);
    }

    private void ask(int shard, byte[][] args, int replies, ShardConnection.Taker taker) {
        ShardConnection arm = arm(shard);
        if (arm == null) {
            // It was served a moment ago: the client begins anew, as whenever a shard moves.
            client.close();
        } else {
            arm.ask(args, replies, taker);
        }
    }

    @Override
    public void ignore(int shard, byte[]... args) {
        ask(shard, args, 1, ShardConnection.Taker.DISCARD);
    }

    @Override
    public boolean canAsk(int shard) {
        return arm(shard) != null;
    }

    /** Returns false if nobody serves the shard now. */
    @Override
    public boolean forward(int shard, byte[][] args) {
        return forward(shard, args, 1, _ -> {});
    }

    private boolean forward(int shard, byte[][] args, int replies, Consumer<ByteBuf> then) {
        if (!canAsk(shard)) {
            return false;
        }
        MergedReply answer = answer(1, Replies::first, then);
        ask(shard, args, replies, answer.part(0));
        return true;
    }

    /** Nothing else is done until the first shard has answered. */
    private boolean forwardAlone(byte[][] args, int replies, Consumer<ByteBuf> then) {
        boolean can = forward(HOME, args, replies, reply -> {
            held = false;
            again = true;
            then.accept(reply);
        });
        held |= can;
        return can;
    }

    private void closeOthers() {
        for (int i = HOME + 1; i < arms.size(); i++) {
            ShardConnection arm = arms.set(i, null);
            if (arm != null) {
                arm.end();
            }
        }
    }

    // Commands.

    /** Returns false if it cannot be done yet. */
    private boolean take(@Nullable Command command, byte[][] args) {
        if (command == null || !command.takes(args.length) || (mistakesNews() && !command.is(Flag.PUBSUB))) {
            // It says what is wrong.
            transaction.spoil();
            return forward(HOME, args);
        }
        if (redirects && redirect(command, args)) {
            return true;
        }
        return switch (command.name()) {
            case "quit" -> {
                say("+OK");
                closing = true;
                yield true;
            }
            case "auth", "hello", "reset" -> introduce(command.name(), args);
            case "select" -> makeHabit("select", args);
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
        OptionalInt slot = Route.slot(args, command.keys().find(args));
        Optional<String> owner =
                slot.isPresent() && !isUnauthenticated() ? spread.elsewhere(slot.getAsInt()) : Optional.empty();
        owner.ifPresent(address -> {
            transaction.spoil();
            say("-MOVED " + slot.getAsInt() + " " + address);
        });
        return owner.isPresent();
    }

    private boolean isUnauthenticated() {
        return spread.around().rules().isUnauthenticated(caller, client.isLocal());
    }

    private boolean route(Command command, byte[][] args) {
        switch (Route.of(command, args, arms.size(), ++turn)) {
            case Route.Refused(String why) -> say("-" + why);
            case Route.One(int shard) -> {
                if (!canAsk(shard)) {
                    return false;
                }
                if (caching != null) {
                    ignore(shard, caching);
                    caching = null;
                }
                boolean waits = command.is(Flag.BLOCKING);
                held |= waits;
                forward(shard, args, 1, _ -> {
                    held &= !waits;
                    again = true;
                });
            }
            case Route.Several(List<Route.Part> parts, Replies.Merge merge) -> {
                if (!canAsk(parts.stream().mapToInt(Route.Part::shard))) {
                    return false;
                }
                MergedReply answer = answer(parts.size(), merge, _ -> {});
                for (int i = 0; i < parts.size(); i++) {
                    ask(parts.get(i).shard(), parts.get(i).array(), 1, answer.part(i));
                }
            }
        }
        return true;
    }

    // The client itself.

    /** Who it is counts in all sessions, and so does the version that it speaks. */
    private boolean introduce(String name, byte[][] args) {
        return forwardAlone(args, 1, reply -> {
            if (Replies.isError(reply)) {
                return;
            }
            closeOthers();
            if (name.equals("reset")) {
                habits.clear();
                topics.clear();
                transaction.end();
                third = false;
                redirects = spread.redirects();
            } else if (name.equals("hello") && args.length > 1) {
                third = text(args[1]).equals("3");
                habits.put(name, new byte[][] {args[0], args[1]});
            }
            held = true;
            ask(HOME, Args.of("acl", "whoami", "caller"), 1, (who, _) -> {
                if (!Replies.isError(who)) {
                    String line = who.toString(StandardCharsets.UTF_8);
                    caller = CallerText.parse(
                            line.substring(line.indexOf('\n') + 1).strip());
                }
                who.release();
                held = false;
                again = true;
            });
        });
    }

    private static String text(byte[] word) {
        return new String(word, StandardCharsets.ISO_8859_1);
    }

    /** The same in all sessions, and in those that come. */
    private boolean makeHabit(String about, byte[][] args) {
        return forwardAlone(args, 1, reply -> {
            if (!Replies.isError(reply)) {
                habits.put(about, args);
                IntStream.range(HOME + 1, arms.size())
                        .filter(shard -> arms.get(shard) != null)
                        .forEach(shard -> ignore(shard, args));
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
                say("+OK");
                yield true;
            }
            case "no-redirect" -> {
                redirects = spread.redirects() && options.contains("off");
                say("+OK");
                yield true;
            }
            case "tracking" -> track(args, options);
            case "setname", "setinfo", "no-evict", "no-touch" ->
                makeHabit(about + (about.equals("setinfo") && args.length > 2 ? options.get(2) : ""), args);
            default -> forward(HOME, args);
        };
    }

    private boolean track(byte[][] args, List<String> options) {
        if (options.contains("redirect")) {
            say("-ERR keys are in several shards: speak the third version of the protocol instead of using REDIRECT");
            return true;
        }
        // Who wants to hear of all keys has to be everywhere.
        return (!options.contains("bcast") || canAsk(IntStream.range(0, arms.size()))) && makeHabit("tracking", args);
    }

    // Messages.

    private boolean subscribe(String name, byte[][] args) {
        List<String> named = topics.meant(
                name, Arrays.stream(args).skip(1).map(Router::text).toList());
        List<String> keyEvents =
                named.stream().filter(each -> each.startsWith(KEY_EVENTS)).toList();
        if (!keyEvents.isEmpty() && !canAsk(IntStream.range(0, arms.size()))) {
            return false;
        }
        return forwardAlone(args, Math.max(1, named.size()), reply -> {
            if (!Replies.isError(reply)) {
                topics.apply(name, named);
                for (int i = HOME + 1; i < arms.size() && !keyEvents.isEmpty(); i++) {
                    ask(
                            i,
                            Stream.concat(Stream.of(name), keyEvents.stream())
                                    .map(each -> each.getBytes(StandardCharsets.ISO_8859_1))
                                    .toArray(byte[][]::new),
                            keyEvents.size(),
                            ShardConnection.Taker.DISCARD);
                }
            }
        });
    }

    @Override
    public boolean mistakesNews() {
        return !third && !topics.isEmpty();
    }

    @Override
    public void news(ByteBuf message) {
        if (ended) {
            message.release();
        } else {
            client.send(message);
        }
    }

    // The end.

    /** A session that holds nothing for the client is opened again when it is needed. */
    @Override
    public void lost(ShardConnection arm) {
        int shard = arms.indexOf(arm);
        if (shard < 0) {
            return;
        }
        boolean free = arm.isIdle()
                && !closing
                && !isUnauthenticated()
                && !habits.containsKey("tracking")
                && !transaction.holdsSession()
                && topics.isEmpty();
        arms.set(shard, null);
        arm.end();
        if (!free) {
            client.close();
        }
    }

    @Override
    public void end() {
        if (!ended) {
            ended = true;
            for (int i = 0; i < arms.size(); i++) {
                ShardConnection arm = arms.set(i, null);
                if (arm != null) {
                    arm.end();
                }
            }
            answers.forEach(MergedReply::release);
            answers.clear();
            account.close();
            transaction.end();
            topics.clear();
            decoder.release();
            incoming.release();
        }
    }
}

package meridian.cache.spread;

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
import meridian.cache.engine.Words;
import org.jspecify.annotations.Nullable;

/**
 * Talks to a client whose keys are in several shards. Each command goes to the shard that has its keys, or to all of them; the client
 * gets the replies in the order in which it has asked. What is about the client itself is done in all its sessions, and again in
 * each that is opened later. Messages are published and heard in the first shard.
 */
final class Router implements Conversation, Arm.Owner, RoutedTransaction.Sender {
    private static final int HOME = 0;
    private static final long LOOK_AGAIN_MILLIS = 50;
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

    private final Spread spread;
    private final Session.Line client;
    private final RequestDecoder decoder;
    private final Incoming incoming = new Incoming();
    private final List<@Nullable Arm> arms;
    private final Deque<Answer> answers = new ArrayDeque<>();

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

    Router(Spread spread, Session.Line client, Caller caller) {
        this.spread = spread;
        this.client = client;
        this.caller = caller;
        this.decoder = new RequestDecoder(spread.around().requestMax());
        this.arms = new ArrayList<>(Arrays.asList(new Arm[spread.caches().size()]));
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
                for (Arm arm : open()) {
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
                    && open().stream().allMatch(Arm::hears));
        }
    }

    private void takeCommands() {
        while (!ended && !held && !closing && answers.size() < ANSWERS_MAX && client.isReady()) {
            byte[][] words = postponed == null ? next() : postponed;
            postponed = null;
            if (words == null) {
                return;
            }
            Command command =
                    words.length == 0 ? null : spread.around().commands().find(words[0]);
            if (command != null && ALONE.contains(command.name()) && !answers.isEmpty()) {
                postponed = words;
                return;
            }
            if (words.length > 0 && !take(command, words)) {
                // Nobody serves the shard now; somebody will soon.
                postponed = words;
                held = true;
                client.later(LOOK_AGAIN_MILLIS, this::release);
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
        for (Answer first = answers.peek(); first != null && first.whole() != null; first = answers.peek()) {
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
            bytes += Words.bytes(habit);
        }
        return bytes + Words.bytes(postponed) + Words.bytes(caching) + undelivered;
    }

    @Override
    public void say(String line) {
        answer(0, _ -> Replies.text(line), _ -> {});
    }

    /** The next one that the client gets. */
    private Answer answer(int parts, Replies.Merge merge, Consumer<ByteBuf> then) {
        Answer answer = new Answer(parts, merge, bytes -> undelivered += bytes, then);
        answers.add(answer);
        return answer;
    }

    // Sessions.

    private List<Arm> open() {
        return arms.stream()
                .filter(Objects::nonNull)
                .map(Objects::requireNonNull)
                .toList();
    }

    /** Nothing if nobody serves the shard now. */
    private @Nullable Arm arm(int shard) {
        Arm known = arms.get(shard);
        if (known != null) {
            return known;
        }
        Arm next = new Arm(client, this);
        return spread.open(shard, next, caller)
                .map(conversation -> {
                    next.begin(conversation);
                    habits.values().forEach(words -> next.ask(words, 1, Arm.Taker.NOBODY));
                    arms.set(shard, next);
                    return next;
                })
                .orElse(null);
    }

    /** Returns false if nobody serves one of them now. */
    private boolean canAsk(IntStream shards) {
        return shards.allMatch(this::canAsk);
    }

    private void ask(int shard, byte[][] words, int replies, Arm.Taker taker) {
        Arm arm = arm(shard);
        if (arm == null) {
            // It was served a moment ago: the client begins anew, as whenever a shard moves.
            client.close();
        } else {
            arm.ask(words, replies, taker);
        }
    }

    @Override
    public void ignore(int shard, byte[]... words) {
        ask(shard, words, 1, Arm.Taker.NOBODY);
    }

    @Override
    public boolean canAsk(int shard) {
        return arm(shard) != null;
    }

    /** Returns false if nobody serves the shard now. */
    @Override
    public boolean forward(int shard, byte[][] words) {
        return forward(shard, words, 1, _ -> {});
    }

    private boolean forward(int shard, byte[][] words, int replies, Consumer<ByteBuf> then) {
        if (!canAsk(shard)) {
            return false;
        }
        Answer answer = answer(1, Replies::first, then);
        ask(shard, words, replies, answer.part(0));
        return true;
    }

    /** Nothing else is done until the first shard has answered. */
    private boolean forwardAlone(byte[][] words, int replies, Consumer<ByteBuf> then) {
        boolean can = forward(HOME, words, replies, reply -> {
            held = false;
            again = true;
            then.accept(reply);
        });
        held |= can;
        return can;
    }

    private void closeOthers() {
        for (int i = HOME + 1; i < arms.size(); i++) {
            Arm arm = arms.set(i, null);
            if (arm != null) {
                arm.end();
            }
        }
    }

    // Commands.

    /** Returns false if it cannot be done yet. */
    private boolean take(@Nullable Command command, byte[][] words) {
        if (command == null || !command.takes(words.length) || (mistakesNews() && !command.is(Flag.PUBSUB))) {
            // It says what is wrong.
            transaction.spoil();
            return forward(HOME, words);
        }
        if (redirects && redirect(command, words)) {
            return true;
        }
        return switch (command.name()) {
            case "quit" -> {
                say("+OK");
                closing = true;
                yield true;
            }
            case "auth", "hello", "reset" -> introduce(command.name(), words);
            case "select" -> makeHabit("select", words);
            case "client" -> client(words);
            case "multi" -> {
                transaction.begin();
                yield true;
            }
            case "discard", "exec" -> transaction.end(words, command.name().equals("exec"));
            case "watch", "unwatch" -> transaction.watch(command, words);
            default -> {
                if (ALONE.contains(command.name())) {
                    yield subscribe(command.name(), words);
                }
                yield transaction.isOpen() ? transaction.queue(command, words) : route(command, words);
            }
        };
    }

    /** Returns false if the command is served here. An unauthenticated client is told to log in, and not where keys are. */
    private boolean redirect(Command command, byte[][] words) {
        OptionalInt slot = Route.slot(words, command.keys().find(words));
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

    private boolean route(Command command, byte[][] words) {
        switch (Route.of(command, words, arms.size(), ++turn)) {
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
                forward(shard, words, 1, _ -> {
                    held &= !waits;
                    again = true;
                });
            }
            case Route.Several(List<Route.Part> parts, Replies.Merge merge) -> {
                if (!canAsk(parts.stream().mapToInt(Route.Part::shard))) {
                    return false;
                }
                Answer answer = answer(parts.size(), merge, _ -> {});
                for (int i = 0; i < parts.size(); i++) {
                    ask(parts.get(i).shard(), parts.get(i).array(), 1, answer.part(i));
                }
            }
        }
        return true;
    }

    // The client itself.

    /** Who it is counts in all sessions, and so does the version that it speaks. */
    private boolean introduce(String name, byte[][] words) {
        return forwardAlone(words, 1, reply -> {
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
            } else if (name.equals("hello") && words.length > 1) {
                third = text(words[1]).equals("3");
                habits.put(name, new byte[][] {words[0], words[1]});
            }
            held = true;
            ask(HOME, Words.of("acl", "whoami", "caller"), 1, (who, _) -> {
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
    private boolean makeHabit(String about, byte[][] words) {
        return forwardAlone(words, 1, reply -> {
            if (!Replies.isError(reply)) {
                habits.put(about, words);
                IntStream.range(HOME + 1, arms.size())
                        .filter(shard -> arms.get(shard) != null)
                        .forEach(shard -> ignore(shard, words));
            }
        });
    }

    private boolean client(byte[][] words) {
        String about = text(words[1]).toLowerCase(Locale.ROOT);
        List<String> options = Arrays.stream(words)
                .map(word -> text(word).toLowerCase(Locale.ROOT))
                .toList();
        return switch (about) {
            case "caching" -> {
                caching = words;
                say("+OK");
                yield true;
            }
            case "no-redirect" -> {
                redirects = spread.redirects() && options.contains("off");
                say("+OK");
                yield true;
            }
            case "tracking" -> track(words, options);
            case "setname", "setinfo", "no-evict", "no-touch" ->
                makeHabit(about + (about.equals("setinfo") && words.length > 2 ? options.get(2) : ""), words);
            default -> forward(HOME, words);
        };
    }

    private boolean track(byte[][] words, List<String> options) {
        if (options.contains("redirect")) {
            say("-ERR keys are in several shards: speak the third version of the protocol instead of using REDIRECT");
            return true;
        }
        // Who wants to hear of all keys has to be everywhere.
        return (!options.contains("bcast") || canAsk(IntStream.range(0, arms.size()))) && makeHabit("tracking", words);
    }

    // Messages.

    private boolean subscribe(String name, byte[][] words) {
        List<String> named = topics.meant(
                name, Arrays.stream(words).skip(1).map(Router::text).toList());
        List<String> keyEvents =
                named.stream().filter(each -> each.startsWith(KEY_EVENTS)).toList();
        if (!keyEvents.isEmpty() && !canAsk(IntStream.range(0, arms.size()))) {
            return false;
        }
        return forwardAlone(words, Math.max(1, named.size()), reply -> {
            if (!Replies.isError(reply)) {
                topics.apply(name, named);
                for (int i = HOME + 1; i < arms.size() && !keyEvents.isEmpty(); i++) {
                    ask(
                            i,
                            Stream.concat(Stream.of(name), keyEvents.stream())
                                    .map(each -> each.getBytes(StandardCharsets.ISO_8859_1))
                                    .toArray(byte[][]::new),
                            keyEvents.size(),
                            Arm.Taker.NOBODY);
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
    public void lost(Arm arm) {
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
                Arm arm = arms.set(i, null);
                if (arm != null) {
                    arm.end();
                }
            }
            answers.forEach(Answer::release);
            answers.clear();
            account.close();
            transaction.end();
            topics.clear();
            decoder.release();
            incoming.release();
        }
    }
}

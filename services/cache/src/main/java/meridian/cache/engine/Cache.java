package meridian.cache.engine;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Clock;
import meridian.base.Randomness;
import meridian.cache.data.UndoLog;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.BlockedClients.Waiter;
import meridian.cache.engine.BlockedClients.Watched;
import org.jspecify.annotations.Nullable;

/** All databases, and what runs commands on them, one after the other. Used by one thread. */
public final class Cache {
    public static final int DATABASES = 16;

    private static final byte[] REMOVE = "del".getBytes(StandardCharsets.US_ASCII);
    private static final int SECOND = 1000;

    private static final int SHOWN_MAX = 128;

    private final CommandTable commands;
    private final Command remove;
    private final Settings settings;
    private final AccessRules rules;
    private final Clock clock;
    private final Randomness randomness;
    private final List<Database> databases;
    private final Map<Long, Client> clients = new LinkedHashMap<>();
    private final Outbox outbox = new Outbox();
    private final Map<Watched, Set<Client>> watchers = new HashMap<>();
    private final BlockedClients waiting = new BlockedClients();
    private final PubSub topics = new PubSub(outbox);
    private final ClientTracking nearCaches;
    private final Reclaimer reclaimer = new Reclaimer(this);
    private final CacheStats counts = new CacheStats();

    private final long begin;
    private final Client repeater;
    private long now;
    private long lastClient;
    private long changes;
    private List<Database> all;
    private ChangeListener listener = ChangeListener.NONE;
    private ExternalKeys external = ExternalKeys.NONE;
    private BiConsumer<byte[], byte[]> broadcast = (_, _) -> {};
    private @Nullable Client acting;
    private ReplicationFeed journal = ReplicationFeed.NONE;
    private Topology topology = new Topology.Alone(0, 1);

    public Cache(CommandTable commands, Settings settings, AccessRules rules, Clock clock, Randomness randomness) {
        this.commands = commands;
        this.remove = commands.find("del").orElseThrow();
        this.nearCaches = new ClientTracking(this, outbox, commands);
        this.settings = settings;
        this.rules = rules;
        this.clock = clock;
        this.randomness = randomness;
        this.databases = IntStream.range(0, DATABASES)
                .mapToObj(number -> new Database(number, this))
                .toList();
        this.all = databases;
        this.now = clock.unixMillis();
        this.begin = now;
        this.repeater = new Client(0, new DiscardingOutlet(), databases.getFirst(), now);
    }

    /** Tells this one of all changes from now on. */
    public void write(ReplicationFeed next) {
        journal = next;
    }

    /** Tells where other keys are. */
    public void know(Topology next) {
        topology = next;
    }

    public void listen(ChangeListener next) {
        listener = next;
    }

    public void delegate(ExternalKeys next) {
        external = next;
    }

    /** @param next gets channel and message of what is published, for subscribers elsewhere */
    public void broadcast(BiConsumer<byte[], byte[]> next) {
        broadcast = next;
    }

    /** One more for each of the clients'. They are counted and copied like these, and no client sees them. */
    public List<Database> addHiddenDatabases() {
        List<Database> more = IntStream.range(all.size(), all.size() + DATABASES)
                .mapToObj(number -> new Database(number, this))
                .toList();
        all = Stream.concat(all.stream(), more.stream()).toList();
        return more;
    }

    /** With the hidden ones. */
    public List<Database> allDatabases() {
        return all;
    }

    // What commands ask for.

    public Topology topology() {
        return topology;
    }

    public CommandTable commands() {
        return commands;
    }

    public Settings settings() {
        return settings;
    }

    public AccessRules rules() {
        return rules;
    }

    public Randomness randomness() {
        return randomness;
    }

    public PubSub topics() {
        return topics;
    }

    public CacheStats counts() {
        return counts;
    }

    void used(byte[] key) {
        reclaimer.used(key);
    }

    /** The time at which the commands that run now began, in milliseconds since 1970. */
    public long now() {
        return now;
    }

    /** For noting when something was used. */
    int seconds() {
        return (int) ((now - begin) / SECOND);
    }

    public long uptimeSeconds() {
        return (now - begin) / SECOND;
    }

    /** How long nobody has used an entry. */
    public long idleSeconds(Database database, long address) {
        return (long) seconds() - database.keys().touched(address);
    }

    public int frequency(byte[] key) {
        return reclaimer.frequency(key);
    }

    public Database database(int number) {
        return all.get(number);
    }

    public List<Database> databases() {
        return databases;
    }

    public long changes() {
        return changes;
    }

    /** How many other nodes have all of it. */
    public int copies() {
        return journal.copies();
    }

    ReplicationFeed journal() {
        return journal;
    }

    public int waitingClients() {
        return waiting.size();
    }

    // Clients.

    public Client connect(Client.Outlet outlet) {
        Client client = new Client(++lastClient, outlet, databases.getFirst(), clock.unixMillis());
        clients.put(client.id(), client);
        counts.connections++;
        return client;
    }

    public void disconnect(Client client) {
        clients.remove(client.id());
        waiting.remove(client);
        unwatch(client);
        topics.forget(client);
        nearCaches.stop(client);
        outbox.forget(client);
    }

    public @Nullable Client client(long id) {
        return clients.get(id);
    }

    public int clientCount() {
        return clients.size();
    }

    public List<Client> clients() {
        return List.copyOf(clients.values());
    }

    /** Sends all that was written. */
    public void flush() {
        journal.send();
        outbox.flush();
    }

    /** Has so much been written for subscribers that it is to be sent before the next command? */
    public boolean isFlushDue() {
        return outbox.isDue();
    }

    public boolean isUnauthenticated(Client client) {
        return rules.isUnauthenticated(client.caller(), client.outlet().isLocal());
    }

    /** Does it wait for something, so that its next command is not to be run yet? */
    public boolean isWaiting(Client client) {
        return waiting.isWaiting(client);
    }

    // Commands.

    /** Before some commands are run. */
    public void tick() {
        now = clock.unixMillis();
    }

    /** Runs what the client has sent, and writes the reply. */
    public void run(Client client, byte[][] args) {
        counts.commands++;
        outbox.add(client);
        Command command = commands.find(args[0]);
        Optional<String> problem = problem(client, command, args);
        if (problem.isPresent()) {
            client.reply().error(problem.get());
            if (client.queued() != null) {
                client.spoil();
            }
            return;
        }
        if (command == null) {
            return;
        }
        client.did(command.name(), now);
        List<byte[][]> queued = client.queued();
        if (queued != null && !command.is(Flag.IMMEDIATE)) {
            if (client.queue(args)) {
                client.reply().queued();
            } else {
                client.reply().error("ERR the transaction is too long");
                client.spoil();
            }
            return;
        }
        if (!external.take(this, client, command, args)) {
            int length = client.reply().length();
            client.beginReply();
            run(client, command, args, client.reply(), Call.Frame.OWN);
            client.reply().refuseOverflow(length);
            client.endReply();
            serveWaiting();
        }
    }

    private Optional<String> problem(Client client, @Nullable Command command, byte[][] args) {
        if (command == null) {
            String arguments = Arrays.stream(args)
                    .skip(1)
                    .map(word -> "'" + shown(word) + "' ")
                    .limit(SHOWN_MAX)
                    .collect(Collectors.joining());
            return Optional.of("ERR unknown command '" + shown(args[0]) + "', with args beginning with: "
                    + arguments.substring(0, Math.min(arguments.length(), SHOWN_MAX)));
        }
        if (!command.takes(args.length)) {
            return Optional.of("ERR wrong number of arguments for '" + command.name() + "' command");
        }
        if (!client.isResp3() && client.isSubscribed() && !command.is(Flag.PUBSUB)) {
            return Optional.of("ERR Can't execute '" + command.name()
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        Optional<String> refusal = rules.refusal(client, command, args);
        if (refusal.isPresent()) {
            counts.refused++;
        }
        return refusal;
    }

    private static String shown(byte[] word) {
        return new String(word, 0, Math.min(word.length, SHOWN_MAX), StandardCharsets.UTF_8);
    }

    /** @param frame within what it runs */
    void run(Client client, Command command, byte[][] args, Reply reply, Call.Frame frame) {
        int length = reply.length();
        Client before = acting;
        acting = client;
        boolean writes = command.is(Flag.WRITE) && command.group() != Command.Group.SCRIPTING;
        try {
            if (frame == Call.Frame.TRANSACTION || frame == Call.Frame.AGAIN) {
                // The permission may have been revoked since the command arrived.
                rules.refusal(client, command, args).ifPresent(error -> {
                    throw new CommandError(error);
                });
            }
            if (writes && frame.isClients()) {
                listener.admit(command);
            }
            if (command.is(Flag.DENYOOM) && frame.isClients() && !makeRoom()) {
                throw new CommandError("OOM command not allowed when used memory > 'maxmemory'.");
            }
            Call call = new Call(this, client, command, args, reply, frame);
            command.handler().accept(call);
            if (writes && frame != Call.Frame.REPEAT && reply.isGoodSince(length)) {
                call.replicate();
                if (frame.isClients()) {
                    listener.wrote(client.database(), command, args);
                }
            }
            if (command.is(Flag.READONLY) && client.tracking() != null) {
                for (int place : command.keys().find(args)) {
                    nearCaches.read(client, args[place]);
                }
            }
            if (!command.name().equals("client")) {
                client.setKeeps(null);
            }
        } catch (CommandError e) {
            reply.cutBack(length);
            // Who waits for a list does not care for a set.
            if (frame != Call.Frame.AGAIN || !CommandError.WRONG_TYPE.equals(e.getMessage())) {
                reply.error(String.valueOf(e.getMessage()));
            }
        } finally {
            acting = before;
        }
    }

    /** What the owner of the cache has done, which is the same here. */
    public void repeat(Database database, long time, byte[][] args) {
        now = time;
        runUnasked(database, args, Call.Frame.REPEAT);
    }

    /** A change that no client of this cache has asked for. Copies and clients hear of it as of any other. */
    public void apply(Database database, Object... args) {
        runUnasked(database, Args.of(args), Call.Frame.APPLY);
    }

    private void runUnasked(Database database, byte[][] args, Call.Frame frame) {
        Command command = commands.find(args[0]);
        if (command != null) {
            ByteBuf out = Unpooled.buffer();
            try {
                repeater.use(database);
                run(repeater, command, args, new Reply(out, false), frame);
            } finally {
                out.release();
            }
        }
    }

    /** A command of a script. The reply goes where the script can read it. */
    public void runInScript(Call script, byte[][] args, ByteBuf out, boolean third) {
        Reply reply = new Reply(out, third);
        Command command = commands.find(args[0]);
        if (command == null) {
            reply.error("ERR Unknown Redis command called from script");
        } else if (!command.takes(args.length)) {
            reply.error("ERR Wrong number of args calling Redis command from script");
        } else if (command.is(Flag.NOSCRIPT)) {
            reply.error("ERR This Redis command is not allowed from script");
        } else {
            refusalWithin(script.client(), command, args)
                    .ifPresentOrElse(
                            reply::error, () -> run(script.client(), command, args, reply, Call.Frame.SCRIPT));
            reply.refuseOverflow(0);
        }
    }

    /** Of what a command does to keys that it may not have named. */
    Optional<String> refusalWithin(Client client, Command command, byte[][] args) {
        boolean elsewhere = external.areNamed(command, args)
                || (topology.shards() > 1
                        && !Arrays.stream(command.keys().find(args)).allMatch(place -> topology.has(args[place])));
        return elsewhere
                ? Optional.of("ERR Script attempted to access a non local key: name all keys when you call it")
                : rules.refusal(client, command, args);
    }

    // Waiting.

    BlockedClients waiting() {
        return waiting;
    }

    /** Who waits may find now what was missing. */
    public void serveWaiting() {
        for (Watched key = waiting.nextReady(); key != null; key = waiting.nextReady()) {
            for (Waiter waiter : waiting.waitingFor(key)) {
                tryAgain(waiter);
            }
        }
    }

    private void tryAgain(Waiter waiter) {
        Client client = waiter.client();
        int length = client.reply().length();
        client.beginReply();
        run(client, waiter.command(), waiter.args(), client.reply(), Call.Frame.AGAIN);
        boolean served = client.reply().length() > length;
        client.endReply();
        if (served) {
            waiting.remove(client);
            outbox.add(client);
            client.outlet().resume();
        }
    }

    /** Its time is over; if it still waits for that. */
    void giveUp(Waiter waiter) {
        if (waiting.is(waiter)) {
            giveUp(waiter.client(), null);
            flush();
        }
    }

    /** Ends a client's waiting without what it waits for. Returns false if it does not wait. */
    public boolean giveUp(Client client, @Nullable String error) {
        Waiter waiter = waiting.remove(client);
        if (waiter == null) {
            return false;
        }
        if (error == null) {
            waiter.giveUp(client.reply());
        } else {
            client.reply().error(error);
        }
        outbox.add(client);
        client.outlet().resume();
        return true;
    }

    /** The client is served on when somebody calls what is returned. */
    public Consumer<Consumer<Reply>> pause(Client client) {
        Waiter waiter = new Waiter(client, PAUSED, new byte[0][], List.of(), _ -> {});
        waiting.add(waiter);
        return answer -> {
            if (waiting.is(waiter)) {
                waiting.remove(client);
                answer.accept(client.reply());
                outbox.add(client);
                client.outlet().resume();
                flush();
            }
        };
    }

    private static final Command PAUSED =
            new Command("", Command.Group.CONNECTION, 0, Command.Keys.NONE, Set.of(), "", _ -> {});

    // Changes.

    /** Tells everybody whom it concerns. */
    void changed(Database database, byte[] key, Event event, String name) {
        if (database.isHidden()) {
            return;
        }
        changes++;
        listener.changed(database, key, name);
        if (!watchers.isEmpty()) {
            Set<Client> broken = watchers.get(new Watched(database.number(), key));
            if (broken != null) {
                broken.forEach(client -> client.setWatchBroken(true));
            }
        }
        nearCaches.changed(key, acting);
        waiting.signal(database.number(), key);
        notify(database, key, event, name);
    }

    void notify(Database database, byte[] key, Event event, String name) {
        String letters = settings.notifications();
        if (letters.isEmpty() || letters.indexOf(event.letter()) < 0 || database.isHidden()) {
            return;
        }
        if (letters.indexOf('K') >= 0) {
            byte[] prefix = ("__keyspace@" + database.number() + "__:").getBytes(StandardCharsets.US_ASCII);
            byte[] channel = Arrays.copyOf(prefix, prefix.length + key.length);
            System.arraycopy(key, 0, channel, prefix.length, key.length);
            publish(PubSub.Kind.CHANNEL, channel, name.getBytes(StandardCharsets.US_ASCII));
        }
        if (letters.indexOf('E') >= 0) {
            String channel = "__keyevent@" + database.number() + "__:" + name;
            publish(PubSub.Kind.CHANNEL, channel.getBytes(StandardCharsets.US_ASCII), key);
        }
    }

    public int publish(PubSub.Kind kind, byte[] channel, byte[] message) {
        return topics.publish(kind, channel, message);
    }

    /** As above, and to the subscribers of other shards and regions, who are not counted. */
    public int publishEverywhere(byte[] channel, byte[] message) {
        UndoLog.onCommit(() -> broadcast.accept(channel, message));
        return publish(PubSub.Kind.CHANNEL, channel, message);
    }

    /** Tells a client with a near cache not to keep what it has just read. */
    public void forbidKeeping(Client client, byte[] key) {
        nearCaches.tell(client, key, null);
    }

    void watch(Client client, byte[] key) {
        Client.requireFew(client.watched.size() + 1);
        Watched watched = new Watched(client.database().number(), key);
        // What has ended already must not end again while it is watched.
        client.database().poll(key);
        if (client.watched.add(watched)) {
            client.hold(Client.entryBytes(key));
        }
        watchers.computeIfAbsent(watched, _ -> new HashSet<>()).add(client);
    }

    public void unwatch(Client client) {
        for (Watched watched : client.watched) {
            client.hold(-Client.entryBytes(watched.key()));
            Set<Client> others = watchers.get(watched);
            if (others != null) {
                others.remove(client);
                if (others.isEmpty()) {
                    watchers.remove(watched);
                }
            }
        }
        client.watched.clear();
        client.watchedRevisions().clear();
        client.setWatchBroken(false);
    }

    public void clear(List<Database> which) {
        for (Database database : which) {
            if (database.keys().size() > 0) {
                changes++;
            }
            database.clear();
        }
        changedMuch();
    }

    public void swap(Database one, Database other) {
        one.swapWith(other);
        changedMuch();
    }

    /** Tells everybody, since it may concern anybody. */
    private void changedMuch() {
        watchers.values().forEach(broken -> broken.forEach(client -> client.setWatchBroken(true)));
        nearCaches.cleared();
    }

    ClientTracking nearCaches() {
        return nearCaches;
    }

    // Memory.

    public long usedBytes() {
        long used = 0;
        for (Database database : all) {
            used += database.keys().liveBytes();
        }
        return used;
    }

    /** Returns false if there is none, and nothing may go for it. */
    public boolean makeRoom() {
        return reclaimer.makeRoom();
    }

    void evict(Database from, byte[] key) {
        from.keys().remove(key);
        counts.evicted++;
        wroteRemoval(from, key);
        changed(from, key, Event.EVICTED, "evicted");
        listener.evicted(from, key);
    }

    /** What goes by itself does not go by itself elsewhere. */
    void wroteRemoval(Database database, byte[] key) {
        replicate(database, remove, new byte[][] {REMOVE, key});
    }

    void replicate(Database database, Command command, byte[][] args) {
        UndoLog.onCommit(() -> journal.changed(database, now, command, args));
    }

    /** Removes some of what has ended and nobody has asked for since. Called several times a second. */
    public void expireSome() {
        tick();
        reclaimer.expireSome();
        serveWaiting();
        flush();
    }
}

package meridian.cache.engine;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Clock;
import meridian.base.Machine;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.cache.data.UndoLog;
import meridian.cache.engine.BlockedClients.Waiter;
import meridian.cache.engine.BlockedClients.Watched;
import meridian.cache.engine.Command.Flag;
import org.jspecify.annotations.Nullable;

/** Holds the databases of one shard, and executes commands on them one at a time. Only the shard's thread uses it. */
public final class Cache {
    public static final int DATABASES = 16;

    private static final byte[] REMOVE = "del".getBytes(StandardCharsets.US_ASCII);
    private static final int SECOND = 1000;
    private static final long EXCESS_BYTES_MIN = 4 << 20;

    /** A larger buffer for the replies of replicated commands is not reused. */
    private static final int DISCARDED_BYTES_MAX = 4 << 10;
    /** Execution times are only reported, so they are real ones in simulations too. */
    private static final Ticker STOPWATCH = Machine.ticker();

    private final CommandTable commands;
    private final Command remove;
    private final Settings settings;
    private final AccessRules rules;
    private final Clock clock;
    private final Randomness randomness;
    private final List<Database> databases;
    private final Map<Long, Client> clients = new LinkedHashMap<>();
    private final Outbox outbox = new Outbox();
    private final WatchedKeys watchedKeys = new WatchedKeys();
    private final BlockedClients waiting = new BlockedClients();
    private final PubSub topics = new PubSub(outbox);
    private final ClientTracking nearCaches;
    private final KeyspaceNotifications notifications;
    private final Reclaimer reclaimer = new Reclaimer(this);
    private final CacheStats counts = new CacheStats();

    private final SlowLog slowLog = new SlowLog();
    private final Monitors monitors;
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
    private final Admission admission = new Admission(this);
    private Persistence persistence = Persistence.NONE;
    private Topology topology = new Topology.Alone(0, 1);

    public Cache(CommandTable commands, Settings settings, AccessRules rules, Clock clock, Randomness randomness) {
        this.commands = commands;
        this.remove = commands.find("del").orElseThrow();
        this.nearCaches = new ClientTracking(this, outbox, commands);
        this.settings = settings;
        this.notifications = new KeyspaceNotifications(settings, topics);
        this.rules = rules;
        this.monitors = new Monitors(outbox, rules);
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

    /** Sets the receiver of all further changes. */
    public void write(ReplicationFeed next) {
        journal = next;
    }

    public void persist(Persistence next) {
        persistence = next;
    }

    public Persistence persistence() {
        return persistence;
    }

    /** Sets the topology. */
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

    /**
     * Adds a hidden database for each client database. They are accounted and replicated alike, but invisible to
     * clients.
     */
    public List<Database> addHiddenDatabases() {
        List<Database> more = IntStream.range(all.size(), all.size() + DATABASES)
                .mapToObj(number -> new Database(number, this))
                .toList();
        all = Stream.concat(all.stream(), more.stream()).toList();
        return more;
    }

    /** Returns all databases, including the hidden ones. */
    public List<Database> allDatabases() {
        return all;
    }

    // Accessors for commands.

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

    public SlowLog slowLog() {
        return slowLog;
    }

    Monitors monitors() {
        return monitors;
    }

    void used(byte[] key) {
        reclaimer.used(key);
    }

    /** Returns the start time of the running commands, in Unix milliseconds. */
    public long now() {
        return now;
    }

    /** Returns the seconds since the cache's start, in which access times are recorded. */
    int seconds() {
        return (int) ((now - begin) / SECOND);
    }

    public long startMillis() {
        return begin;
    }

    public long uptimeSeconds() {
        return (now - begin) / SECOND;
    }

    /** Returns an entry's idle time. */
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

    /** Returns the number of in-sync replicas. */
    public int replicas() {
        return journal.replicas();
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
        monitors.remove(client);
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
        nearCaches().sendBatches();
        outbox.flush();
    }

    /** Returns whether subscriber output must be flushed before the next command. */
    public boolean isFlushDue() {
        return outbox.isDue();
    }

    public boolean isUnauthenticated(Client client) {
        return rules.isUnauthenticated(client.caller(), client.outlet().origin().isLocal());
    }

    /** Returns whether the client is blocked, so that its next command must wait. */
    public boolean isWaiting(Client client) {
        return waiting.isWaiting(client);
    }

    // Commands.

    /** Called before a batch of commands. */
    public void tick() {
        now = clock.unixMillis();
    }

    /** Runs what the client has sent, and writes the reply. */
    public void run(Client client, byte[][] args) {
        client.beginCommand();
        dispatch(client, args);
        if (isWaiting(client)) {
            client.endReply();
        } else {
            client.endCommand();
        }
        serveWaiting();
    }

    private void dispatch(Client client, byte[][] args) {
        counts.commands++;
        outbox.add(client);
        Command command = commands.find(args[0]);
        Optional<String> problem = CommandSyntax.error(client, command, args);
        if (problem.isEmpty() && command != null) {
            problem = rules.refusal(client, command, args);
            counts.refused += problem.isPresent() ? 1 : 0;
            problem = problem.isPresent() ? problem : admission.refusalOnArrival(client, command);
        }
        if (problem.isPresent()) {
            client.reply().error(problem.get());
            if (command != null) {
                counts.of(command).rejected++;
            }
            if (client.queued() != null) {
                client.corrupt();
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
                client.corrupt();
            }
            return;
        }
        if (!external.take(this, client, command, args)) {
            int length = client.reply().length();
            run(client, command, args, client.reply(), Call.Frame.OWN);
            client.reply().refuseOverflow(length);
        }
    }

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
            admission.require(client, command, frame, writes);
            Call call = new Call(this, client, command, args, reply, frame);
            execute(call, command, frame);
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
            // CLIENT CACHING applies to the next command, or to a whole transaction.
            if (!command.name().equals("client")
                    && !command.name().equals("multi")
                    && frame != Call.Frame.TRANSACTION) {
                client.setKeeps(null);
            }
        } catch (CommandError e) {
            reply.cutBack(length);
            reply.error(String.valueOf(e.getMessage()));
        } finally {
            acting = before;
        }
    }

    /** Clients' commands are monitored and timed. A blocked one counts once. */
    private void execute(Call call, Command command, Call.Frame frame) {
        if (!frame.isClients() || frame == Call.Frame.AGAIN) {
            command.handler().accept(call);
            return;
        }
        monitors.feed(call, command, frame == Call.Frame.SCRIPT);
        CacheStats.OfCommand stats = counts.of(command);
        long start = STOPWATCH.nanos();
        try {
            command.handler().accept(call);
        } catch (CommandError e) {
            stats.failed++;
            throw e;
        } finally {
            long nanos = STOPWATCH.nanos() - start;
            stats.calls++;
            stats.nanos += nanos;
            slowLog.offer(call.client(), call.args(), now, nanos / 1000);
        }
    }

    /** Applies a command replicated from the primary. */
    public void repeat(Database database, long time, byte[][] args) {
        now = time;
        runUnasked(database, args, Call.Frame.REPEAT);
    }

    /** Applies an internal change. Replicas and clients are notified as of any other. */
    public void apply(Database database, Object... args) {
        runUnasked(database, Args.of(args), Call.Frame.APPLY);
    }

    private void runUnasked(Database database, byte[][] args, Call.Frame frame) {
        Command command = commands.find(args[0]);
        if (command != null) {
            repeater.use(database);
            Reply discarded = repeater.reply();
            int length = discarded.length();
            run(repeater, command, args, discarded, frame);
            if (discarded.length() > DISCARDED_BYTES_MAX) {
                repeater.renew();
            }
            discarded.cutBack(length);
        }
    }

    /** Runs a command of a script. The reply goes where the script can read it. */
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
                    .ifPresentOrElse(reply::error, () -> run(script.client(), command, args, reply, Call.Frame.SCRIPT));
            reply.refuseOverflow(0);
        }
    }

    /** Checks access to keys that a command may not have declared. */
    Optional<String> refusalWithin(Client client, Command command, byte[][] args) {
        boolean elsewhere = external.areNamed(command, args)
                || (topology.shards() > 1
                        && !Arrays.stream(command.keys().find(args)).allMatch(place -> topology.has(args[place])));
        return elsewhere
                ? Optional.of("ERR Script attempted to access a non local key: name all keys when you call it")
                : rules.refusal(client, command, args);
    }

    // Blocking.

    BlockedClients waiting() {
        return waiting;
    }

    /** Retries blocked commands whose keys may be ready. */
    public void serveWaiting() {
        for (Watched key = waiting.nextReady(); key != null; key = waiting.nextReady()) {
            for (Waiter waiter : waiting.waitingFor(key)) {
                if (waiter.mayProceed(database(key.database()), key.key())) {
                    tryAgain(waiter);
                }
            }
        }
    }

    private void tryAgain(Waiter waiter) {
        Client client = waiter.client();
        int length = client.reply().length();
        client.beginCommand();
        run(client, waiter.command(), waiter.args(), client.reply(), Call.Frame.AGAIN);
        if (client.reply().length() > length) {
            waiting.remove(client);
            resume(client);
        } else {
            client.endReply();
        }
    }

    /** Completes the command of a client that was blocked. */
    private void resume(Client client) {
        client.endCommand();
        outbox.add(client);
        client.outlet().resume();
    }

    /** Times out a waiter, if it is still blocked. */
    void abort(Waiter waiter) {
        if (waiting.is(waiter)) {
            abort(waiter.client(), null);
            flush();
        }
    }

    /** Unblocks a client without a result. Returns false if it is not blocked. */
    public boolean abort(Client client, @Nullable String error) {
        Waiter waiter = waiting.remove(client);
        if (waiter == null) {
            return false;
        }
        client.beginCommand();
        if (error == null) {
            waiter.abort(client.reply());
        } else {
            client.reply().error(error);
        }
        resume(client);
        return true;
    }

    /** Pauses the client until the returned callback is called. */
    public Consumer<Consumer<Reply>> pause(Client client) {
        Waiter waiter = new Waiter(client, PAUSED, new byte[0][], List.of(), _ -> {});
        waiting.add(waiter);
        return response -> {
            if (waiting.is(waiter)) {
                waiting.remove(client);
                client.beginCommand();
                response.accept(client.reply());
                resume(client);
                flush();
            }
        };
    }

    private static final Command PAUSED =
            new Command("", Command.Group.CONNECTION, 0, Command.Keys.NONE, Set.of(), "", _ -> {});

    // Changes.

    /**
     * Reports a changed key to the listener, and to clients that watch it, track it, wait for it or subscribe to its
     * events.
     */
    void changed(Database database, byte[] key, Event event, String name) {
        if (database.isHidden()) {
            return;
        }
        changes++;
        listener.changed(database, key, name);
        watchedKeys.touch(database, key);
        nearCaches.changed(key, acting);
        waiting.signal(database.number(), key);
        notify(database, key, event, name);
    }

    void notify(Database database, byte[] key, Event event, String name) {
        notifications.publish(database, key, event, name);
    }

    public int publish(PubSub.Kind kind, byte[] channel, byte[] message) {
        return topics.publish(kind, channel, message);
    }

    /**
     * Publishes a message here and to the subscribers of other shards and regions. Returns the number of local
     * receivers.
     */
    public int publishEverywhere(byte[] channel, byte[] message) {
        UndoLog.onCommit(() -> broadcast.accept(channel, message));
        return publish(PubSub.Kind.CHANNEL, channel, message);
    }

    /** Tells a client with a near cache not to cache what it has just read. */
    public void forbidKeeping(Client client, byte[] key) {
        nearCaches.report(client, key, null);
    }

    void watch(Client client, byte[] key) {
        watchedKeys.watch(client, key);
    }

    public void unwatch(Client client) {
        watchedKeys.unwatch(client);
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

    /** Notifies all clients, since any may be affected. */
    private void changedMuch() {
        watchedKeys.touchAll();
        waiting.signalAll();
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

    /** Returns whether it exceeds its memory by more than a script or a transaction that has begun is allowed to. */
    public boolean isFarOverLimit() {
        long limit = settings.memory();
        return usedBytes() - limit > Math.max(limit / 4, EXCESS_BYTES_MIN);
    }

    /** Returns false if memory is full and nothing can be evicted. */
    public boolean freeCapacity() {
        return reclaimer.freeCapacity();
    }

    void evict(Database from, byte[] key) {
        from.keys().remove(key);
        counts.evicted++;
        wroteRemoval(from, key);
        changed(from, key, Event.EVICTED, "evicted");
        listener.evicted(from, key);
    }

    /** Replicas do not evict or expire by themselves, so the removal is replicated. */
    void wroteRemoval(Database database, byte[] key) {
        replicate(database, remove, new byte[][] {REMOVE, key});
    }

    void replicate(Database database, Command command, byte[][] args) {
        UndoLog.onCommit(() -> journal.changed(database, now, command, args));
    }

    public boolean hasExpiringKeys() {
        return databases.stream().anyMatch(database -> database.keys().ending() > 0);
    }

    /** Active expiry: removes some expired keys. Called several times a second. */
    public void expireSome() {
        tick();
        reclaimer.expireSome();
        serveWaiting();
        flush();
    }
}

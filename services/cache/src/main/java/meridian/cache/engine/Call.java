package meridian.cache.engine;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.cache.data.ByteHash;
import meridian.cache.data.Collection;
import meridian.cache.data.Keyspace;
import meridian.cache.data.Type;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** The execution context of one command: its arguments, client and operations. */
public final class Call {
    private static final double MILLIS = 1000;

    private final Cache cache;
    private final Client client;
    private final Command command;
    private final byte[][] args;
    private final Reply reply;
    private final Frame frame;
    private @Nullable List<byte[]> instead;

    /** The context in which a command runs. */
    enum Frame {
        OWN,
        TRANSACTION,
        SCRIPT,
        /** Retried after blocking. */
        AGAIN,
        /** Replicated from another node. */
        REPEAT,
        /** Issued by the cache itself. */
        APPLY;

        boolean isClients() {
            return this != REPEAT && this != APPLY;
        }
    }

    Call(Cache cache, Client client, Command command, byte[][] args, Reply reply, Frame frame) {
        this.cache = cache;
        this.client = client;
        this.command = command;
        this.args = args;
        this.reply = reply;
        this.frame = frame;
    }

    public Cache cache() {
        return cache;
    }

    public Client client() {
        return client;
    }

    public Reply reply() {
        return reply;
    }

    public Database db() {
        return client.database();
    }

    /** Checks the permissions of an equivalent command. */
    public void requireAllowed(byte[][] other) {
        if (frame.isClients()) {
            cache.refusalWithin(client, Objects.requireNonNull(cache.commands().find(other[0])), other)
                    .ifPresent(error -> {
                        throw new CommandError(error);
                    });
        }
    }

    /** Returns whether the client has the permissions of another command. */
    public boolean isAllowed(byte[][] other) {
        return !frame.isClients()
                || cache.rules()
                        .allows(client, Objects.requireNonNull(cache.commands().find(other[0])), other);
    }

    /** One value must not take most of the cache's memory. */
    public void requireCapacity(long bytes) {
        // The limit may have been higher when a replayed command was accepted.
        if (frame != Frame.REPEAT && bytes > cache.settings().memory() / 2) {
            throw new CommandError("ERR string exceeds maximum allowed size (half of the cache's memory)");
        }
    }

    /** Replicates these commands instead of a non-deterministic one, such as SREM for SPOP. */
    public void propagateAs(List<byte[]> others) {
        instead = others;
    }

    void replicate() {
        List<byte[]> others = instead;
        if (others == null) {
            cache.replicate(db(), command, args);
        } else if (!others.isEmpty()) {
            Command other = Objects.requireNonNull(cache.commands().find(others.getFirst()));
            cache.replicate(db(), other, others.toArray(byte[][]::new));
        }
    }

    /** Replies with the number of replicas that have all earlier writes, once there are this many. */
    public void awaitReplicas(int replicas, long millis) {
        if (frame != Frame.OWN) {
            reply.number(cache.replicas());
            return;
        }
        Consumer<Consumer<Reply>> goOn = cache.pause(client);
        Runnable cancel = cache.journal().await(replicas, having -> goOn.accept(response -> response.number(having)));
        cache.waiting().atEnd(client, cancel);
        limitWaiting(millis, () -> goOn.accept(response -> response.number(cache.replicas())));
    }

    /** Replies with the number of copies that have fsynced all earlier writes, once there are this many. */
    public void awaitFsync(Persistence.Fsynced wanted, long millis) {
        Supplier<Persistence.Fsynced> fsynced = cache.persistence().fsynced();
        Consumer<Reply> counts = response -> {
            response.array(2);
            response.number(fsynced.get().local());
            response.number(fsynced.get().replicas());
        };
        if (frame != Frame.OWN || fsynced.get().covers(wanted)) {
            counts.accept(reply);
            return;
        }
        Consumer<Consumer<Reply>> resume = cache.pause(client);
        cache.waiting().atEnd(client, cache.persistence().watchFsyncs(() -> {
            if (fsynced.get().covers(wanted)) {
                resume.accept(counts);
            }
        }));
        limitWaiting(millis, () -> resume.accept(counts));
    }

    /** @param millis 0 for no limit */
    private void limitWaiting(long millis, Runnable abort) {
        if (millis > 0) {
            Future<?> timer = client.outlet().later(millis, abort);
            cache.waiting().atEnd(client, () -> timer.cancel(false));
        }
    }

    // Arguments.

    /** With the command's name. */
    public byte[][] args() {
        return args;
    }

    public int count() {
        return args.length;
    }

    public byte[] word(int place) {
        if (place >= args.length) {
            throw CommandError.syntax();
        }
        return args[place];
    }

    public String text(int place) {
        return new String(word(place), StandardCharsets.UTF_8);
    }

    /** In lowercase, for option names. */
    public String option(int place) {
        return text(place).toLowerCase(Locale.ROOT);
    }

    public List<byte[]> from(int place) {
        return Stream.of(args).skip(place).toList();
    }

    public long number(int place) {
        return number(place, CommandError.NO_INTEGER);
    }

    public long number(int place, String error) {
        Long value = Numbers.parse(word(place));
        if (value == null) {
            throw new CommandError(error);
        }
        return value;
    }

    public int index(int place) {
        long value = number(place);
        return (int) Math.max(Integer.MIN_VALUE / 2, Math.min(Integer.MAX_VALUE / 2, value));
    }

    public double real(int place) {
        return real(place, CommandError.NO_FLOAT);
    }

    public double real(int place, String error) {
        Double value = Numbers.parseReal(word(place));
        if (value == null) {
            throw new CommandError(error);
        }
        return value;
    }

    // Data access.

    public Keyspace.@Nullable Text string(byte[] key) {
        return db().text(key);
    }

    public <C extends Collection> @Nullable C find(byte[] key, Class<C> type) {
        C found = db().collection(key, type);
        if (found instanceof ByteHash hash && !hash.expire(cache.now()).isEmpty()) {
            settle(key, hash, Event.HASH, "hexpired");
            if (hash.isEmpty()) {
                // Reads are not replicated, and a later write may depend on the key being absent.
                cache.wroteRemoval(db(), key);
            }
            return hash.isEmpty() ? null : found;
        }
        return found;
    }

    /** Creates an empty one if the key does not exist. */
    public <C extends Collection> C findOr(byte[] key, Class<C> type, Supplier<C> maker) {
        C found = find(key, type);
        if (found == null) {
            found = maker.get();
            db().put(key, found, Keyspace.NEVER);
        }
        return found;
    }

    /** Call it after changing a collection; deletes it if it is empty. */
    public void settle(byte[] key, Collection collection, Event event, String name) {
        if (collection.isEmpty() && collection.type() != Type.STREAM) {
            cache.notify(db(), key, event, name);
            db().keys().remove(key);
            changed(key, Event.GENERIC, "del");
        } else {
            db().keys().changed(collection);
            changed(key, event, name);
        }
    }

    /** Reports a change. */
    public void changed(byte[] key, Event event, String name) {
        cache.changed(db(), key, event, name);
    }

    public void changed(Database database, byte[] key, Event event, String name) {
        cache.changed(database, key, event, name);
    }

    /** Deletes a key of any type. */
    public boolean delete(byte[] key) {
        boolean removed = db().remove(key);
        if (removed) {
            changed(key, Event.GENERIC, "del");
        }
        return removed;
    }

    /** Replaces any old value; an empty collection only deletes it. */
    public void store(byte[] key, Collection collection, Event event, String name) {
        if (collection.isEmpty()) {
            delete(key);
        } else {
            db().put(key, collection, Keyspace.NEVER);
            changed(key, event, name);
        }
    }

    // Client state.

    public void begin() {
        if (client.queued() != null) {
            throw new CommandError("ERR MULTI calls can not be nested");
        }
        client.begin();
    }

    public void discard() {
        if (client.queued() == null) {
            throw new CommandError("ERR DISCARD without MULTI");
        }
        client.end();
        cache.unwatch(client);
    }

    public void execute() {
        List<byte[][]> queued = client.queued();
        if (queued == null) {
            throw new CommandError("ERR EXEC without MULTI");
        }
        boolean spoiled = client.isSpoiled();
        boolean broken = client.isWatchBroken();
        client.end();
        cache.unwatch(client);
        if (spoiled) {
            throw new CommandError("EXECABORT Transaction discarded because of previous errors.");
        }
        if (broken) {
            reply.noArray();
            return;
        }
        reply.array(queued.size());
        for (byte[][] each : queued) {
            Command next = Objects.requireNonNull(cache.commands().find(each[0]));
            cache.run(client, next, each, client.reply(), Frame.TRANSACTION);
        }
    }

    public void watch() {
        if (client.queued() != null) {
            throw new CommandError("ERR WATCH inside MULTI is not allowed");
        }
        from(1).forEach(key -> cache.watch(client, key));
    }

    public void unwatch() {
        cache.unwatch(client);
    }

    /** @param tracking null to turn it off */
    void track(Client.@Nullable Tracking tracking) {
        if (tracking == null) {
            cache.nearCaches().stop(client);
        } else {
            cache.nearCaches().start(client, tracking);
        }
    }

    /** Enables tracking of the keys that the client reads, or of key prefixes. */
    public void track(
            long redirect, boolean broadcast, List<byte[]> prefixes, boolean optIn, boolean optOut, boolean noLoop) {
        track(new Client.Tracking(redirect, broadcast, prefixes, optIn, optOut, noLoop));
    }

    public void untrack() {
        track(null);
    }

    public void monitor() {
        requireAlone();
        cache.monitors().add(client);
    }

    private void requireAlone() {
        if (frame != Frame.OWN) {
            throw new CommandError("ERR Command not allowed inside a transaction");
        }
    }

    /** Runs work that blocks on another thread, and then replies. The client's next command waits. */
    public void offload(Supplier<Consumer<Reply>> work) {
        requireAlone();
        Consumer<Consumer<Reply>> resume = cache.pause(client);
        Tasks.supply(work::get)
                .exceptionally(failure -> response -> response.error(
                        failure.getCause() instanceof CommandError error
                                ? String.valueOf(error.getMessage())
                                : "ERR " + failure.getMessage()))
                .thenAccept(result -> client.outlet().later(0, () -> resume.accept(result)));
    }

    /** Resets the connection state. */
    public void reset() {
        client.end();
        cache.unwatch(client);
        cache.topics().forget(client);
        untrack();
        cache.monitors().remove(client);
        client.setReplyMode(ReplyMode.ON);
        client.use(cache.database(0));
        client.setName("");
        if (!client.outlet().origin().isLinked()) {
            client.setCaller(Caller.ANONYMOUS);
        }
        client.speak(false);
    }

    /** Authenticates the client, possibly asynchronously. */
    public void login(String user, String secret, Consumer<Reply> welcome) {
        if (client.outlet().origin().isLinked()) {
            welcome.accept(client.reply());
            return;
        }
        Consumer<Consumer<Reply>> goOn = cache.pause(client);
        cache.rules()
                .login(
                        client,
                        user,
                        secret,
                        caller -> goOn.accept(_ -> {
                            client.setCaller(caller);
                            welcome.accept(client.reply());
                        }),
                        error -> goOn.accept(response -> response.error(error)));
    }

    /**
     * Blocks the command, and retries it when one of the keys changes.
     *
     * @param seconds the timeout; 0 for none
     * @param onTimeout writes the timeout reply
     */
    public void await(List<byte[]> keys, double seconds, Consumer<Reply> onTimeout) {
        if (frame == Frame.AGAIN) {
            return;
        }
        if (frame != Frame.OWN) {
            onTimeout.accept(reply);
            return;
        }
        Client.requireFew(keys.size());
        BlockedClients.Waiter waiter = new BlockedClients.Waiter(
                client,
                command,
                args,
                keys.stream()
                        .map(key -> new BlockedClients.Watched(db().number(), key))
                        .toList(),
                onTimeout);
        cache.waiting().add(waiter);
        limitWaiting((long) Math.ceil(seconds * MILLIS), () -> cache.abort(waiter));
    }
}

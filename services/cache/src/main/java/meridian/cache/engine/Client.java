package meridian.cache.engine;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.ShrinkingMap;
import org.jspecify.annotations.Nullable;

/** A connected client and its state. */
public final class Client {
    private static final long QUEUED_MAX = 32 << 20;

    /** Limit on subscriptions, watched keys and blocking keys. */
    private static final int ENTRIES_MAX = 100_000;

    /** Memory overhead per entry, besides its name. */
    private static final int ENTRY_OVERHEAD = 320;

    private final long id;
    private final Outlet outlet;
    private final long since;
    private Reply reply;
    private Database database;
    private boolean third;
    private String name = "";
    private String library = "";
    private String libraryVersion = "";
    private Caller caller = Caller.ANONYMOUS;
    private @Nullable List<byte[][]> queued;
    private long queuedBytes;
    private long heldBytes;
    private boolean spoiled;
    private boolean watchBroken;
    private String lastCommand = "";
    private long lastActive;
    private @Nullable Tracking tracking;
    private boolean closing;
    private boolean unsent;
    private boolean replying;
    private int replyStart;
    private ReplyMode replyMode = ReplyMode.ON;
    private @Nullable Boolean keeps;

    private final Map<Bytes, Long> watchedRevisions = new HashMap<>();
    private final ArrayList<Consumer<Reply>> deferred = new ArrayList<>();
    final Set<BlockedClients.Watched> watched = ShrinkingMap.newSet();
    private final Map<PubSub.Kind, Set<PubSub.Topic>> topics = new EnumMap<>(PubSub.Kind.class);

    /** The client's connection. */
    public interface Outlet {
        /** Returns the buffer to which replies are written. */
        ByteBuf buffer();

        /** Sends what has been written. */
        void flush();

        /** Resumes the commands received while the client was blocked. */
        void resume();

        /** Schedules a task on the shard's thread. */
        Future<?> later(long millis, Runnable task);

        /** Closes the connection after pending output has been sent. */
        void close();

        ClientOrigin origin();
    }

    /**
     * Client-side caching options.
     *
     * @param redirect the id of the client that gets invalidations, or 0
     * @param broadcast for all keys with the prefixes, not only those that it has read
     */
    public record Tracking(
            long redirect, boolean broadcast, List<byte[]> prefixes, boolean optIn, boolean optOut, boolean noLoop) {
        /** @param reported the CLIENT CACHING choice for its next command */
        boolean covers(@Nullable Boolean reported) {
            return optIn ? Boolean.TRUE.equals(reported) : !optOut || !Boolean.FALSE.equals(reported);
        }
    }

    Client(long id, Outlet outlet, Database database, long now) {
        this.id = id;
        this.outlet = outlet;
        this.database = database;
        this.since = now;
        this.lastActive = now;
        this.reply = new Reply(outlet.buffer(), false);
    }

    public long id() {
        return id;
    }

    public Outlet outlet() {
        return outlet;
    }

    /** Where the next reply goes. */
    public Reply reply() {
        return reply;
    }

    /** Until {@link #endReply} messages are held back: within a reply they would pass for a part of it. */
    void beginCommand() {
        replying = true;
        replyStart = reply.length();
    }

    /** Discards the reply if {@code CLIENT REPLY} has turned it off. */
    void endCommand() {
        if (replyMode != ReplyMode.ON) {
            reply.cutBack(Math.min(replyStart, reply.length()));
            replyMode = replyMode.afterCommand();
        }
        endReply();
    }

    public ReplyMode replyMode() {
        return replyMode;
    }

    public void setReplyMode(ReplyMode next) {
        replyMode = next;
    }

    void endReply() {
        replying = false;
        if (!deferred.isEmpty()) {
            deferred.forEach(this::push);
            deferred.clear();
            deferred.trimToSize();
        }
    }

    void push(Consumer<Reply> message) {
        if (replying) {
            deferred.add(message);
        } else {
            message.accept(reply);
        }
    }

    /** Call it when the buffer or the protocol version has changed. */
    public void renew() {
        reply = new Reply(outlet.buffer(), third);
    }

    public Database database() {
        return database;
    }

    public void use(Database next) {
        database = next;
    }

    public boolean isResp3() {
        return third;
    }

    public void speak(boolean thirdVersion) {
        third = thirdVersion;
        renew();
    }

    public String name() {
        return name;
    }

    public void setName(String newName) {
        name = newName;
    }

    public void setLibrary(@Nullable String newName, @Nullable String newVersion) {
        library = newName == null ? library : newName;
        libraryVersion = newVersion == null ? libraryVersion : newVersion;
    }

    /** Empty for an unauthenticated client. */
    public String user() {
        return Caller.nameOf(caller);
    }

    public Caller caller() {
        return caller;
    }

    public void setCaller(Caller next) {
        caller = next;
    }

    /** Its memory usage. */
    public long heldBytes() {
        return heldBytes + queuedBytes;
    }

    /** @param bytes negative to release */
    void hold(long bytes) {
        heldBytes += bytes;
    }

    /** The memory for one subscription, watched key or blocking key. */
    static long entryBytes(byte[] name) {
        return (long) name.length + ENTRY_OVERHEAD;
    }

    /** Otherwise one command could exceed the client memory limit before that is noticed. */
    static void requireFew(int entries) {
        if (entries > ENTRIES_MAX) {
            throw new CommandError("ERR a client can have " + ENTRIES_MAX + " of these");
        }
    }

    Set<PubSub.Topic> topics(PubSub.Kind kind) {
        return topics.getOrDefault(kind, Set.of());
    }

    void subscribe(PubSub.Topic topic) {
        requireFew(topics.values().stream().mapToInt(Set::size).sum() + 1);
        if (topics.computeIfAbsent(topic.kind(), _ -> ShrinkingMap.newSet()).add(topic)) {
            hold(entryBytes(topic.name()));
        }
    }

    void unsubscribe(PubSub.Topic topic) {
        Set<PubSub.Topic> known = topics.get(topic.kind());
        if (known != null && known.remove(topic)) {
            hold(-entryBytes(topic.name()));
            if (known.isEmpty()) {
                topics.remove(topic.kind());
            }
        }
    }

    public boolean isSubscribed() {
        return !topics.isEmpty();
    }

    /** The commands queued since MULTI; null outside a transaction. */
    public @Nullable List<byte[][]> queued() {
        return queued;
    }

    /** Returns false if the transaction is too large. */
    boolean queue(byte[][] args) {
        long bytes = Args.bytes(args);
        if (queued == null || queuedBytes + bytes > QUEUED_MAX) {
            return false;
        }
        queuedBytes += bytes;
        queued.add(args);
        return true;
    }

    void begin() {
        queued = new ArrayList<>();
        spoiled = false;
    }

    public void end() {
        queued = null;
        queuedBytes = 0;
        spoiled = false;
    }

    public boolean isSpoiled() {
        return spoiled;
    }

    void corrupt() {
        spoiled = true;
    }

    /** Of the {@link ExternalKeys} that it watches. */
    public Map<Bytes, Long> watchedRevisions() {
        return watchedRevisions;
    }

    /** Does it watch keys that are in the cache itself? */
    public boolean isWatching() {
        return !watched.isEmpty();
    }

    boolean isWatchBroken() {
        return watchBroken;
    }

    void setWatchBroken(boolean broken) {
        watchBroken = broken;
    }

    public @Nullable Tracking tracking() {
        return tracking;
    }

    void setTracking(@Nullable Tracking next) {
        heldBytes += prefixBytes(next) - prefixBytes(tracking);
        tracking = next;
    }

    private static long prefixBytes(@Nullable Tracking tracking) {
        return tracking == null ? 0 : Args.bytes(tracking.prefixes().toArray(byte[][]::new));
    }

    /** Its CLIENT CACHING choice for the next command, if any. */
    @Nullable
    public Boolean keeps() {
        return keeps;
    }

    public void setKeeps(@Nullable Boolean next) {
        keeps = next;
    }

    void did(String command, long now) {
        lastCommand = command;
        lastActive = now;
    }

    /** Whether it has unsent output. */
    boolean isUnsent() {
        return unsent;
    }

    void setUnsent(boolean next) {
        unsent = next;
    }

    public boolean isClosing() {
        return closing;
    }

    /** After its reply. */
    public void close() {
        closing = true;
    }

    /** Its line in CLIENT LIST. */
    public String describe(long now) {
        return "id=" + id + " addr=" + outlet.origin().address() + " laddr=" + " fd=" + id + " name=" + name + " age="
                + (now - since) / 1000 + " idle=" + (now - lastActive) / 1000 + " flags=" + flags() + " db="
                + database.number() + " sub="
                + topics(PubSub.Kind.CHANNEL).size() + " psub="
                + topics(PubSub.Kind.PATTERN).size()
                + " ssub=" + topics(PubSub.Kind.SHARD).size() + " multi="
                + (queued == null ? -1 : queued.size()) + " watch=" + watched.size()
                // The session's buffers are not known here, but clients require these fields.
                + " qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=" + queuedBytes + " obl=" + reply.length()
                + " oll=0 omem=0 tot-mem=" + heldBytes()
                + " events=r redir=" + (tracking == null ? -1 : tracking.redirect()) + " cmd="
                + (lastCommand.isEmpty() ? "NULL" : lastCommand) + " user=" + (user().isEmpty() ? "default" : user())
                + " resp=" + (third ? 3 : 2) + " lib-name=" + library + " lib-ver=" + libraryVersion;
    }

    private String flags() {
        String flags = (topics.isEmpty() ? "" : "P") + (queued == null ? "" : "x") + (tracking == null ? "" : "t");
        return flags.isEmpty() ? "N" : flags;
    }
}

package meridian.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.client.internal.AcquireStrategy;
import meridian.client.internal.Calls;
import meridian.client.internal.Campaign;
import meridian.client.internal.Channels;
import meridian.client.internal.Deadline;
import meridian.client.internal.DedicatedSessions;
import meridian.client.internal.Endpoints;
import meridian.client.internal.LocalQueueAcquire;
import meridian.client.internal.LocalQueues;
import meridian.client.internal.PendingCall;
import meridian.client.internal.QueuedResource;
import meridian.client.internal.ReadWriteAcquire;
import meridian.client.internal.ReadWriteAcquire.Owner;
import meridian.client.internal.ReadWriteAcquire.Side;
import meridian.client.internal.ReentrantHold;
import meridian.client.internal.RegistryHttp;
import meridian.client.internal.WaitQueue;
import meridian.client.registry.Services;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Meridian cluster. One is enough for a process; it is for all threads, and goes on when nodes fail.
 *
 * <pre>{@code
 * try (Meridian client = Meridian.connect("127.0.0.1:2379,127.0.0.1:2389,127.0.0.1:2399")) {
 *     client.kv().put("hello", "world");
 * }
 * }</pre>
 *
 * <p>Methods that wait block their thread, which may well be a virtual one. Those that wait for others can be
 * interrupted and say so; the others end by themselves at the time limit. What goes wrong is a {@link MeridianException},
 * whose type says whether a write happened.
 */
public final class Meridian implements AutoCloseable {
    /** How long closing waits for the sessions to be revoked. */
    private static final Duration CLOSING_TIMEOUT = Duration.ofSeconds(2);

    private final Settings settings;
    private final Executor executor;
    private final Endpoints endpoints;
    private final Calls calls;
    private final Leases leases;
    private final KeyValues keyValues;
    private final DedicatedSessions places;
    private final Map<Owner, ReentrantHold> owners = new ConcurrentHashMap<>();
    private final LocalQueues turns = new LocalQueues();

    private final Set<Session> sessions = ConcurrentHashMap.newKeySet();

    /**
     * Held while the client's own session is being opened: concurrent callers want the same one. Nothing else waits for
     * it.
     */
    private final ReentrantLock opening = new ReentrantLock();

    private volatile @Nullable Session ownSession;

    private final Supplier<RegistryHttp> registry;
    private volatile @Nullable Services services;

    Meridian(MeridianBuilder builder) {
        settings = builder.settings();
        ThreadFactory threads = Thread.ofVirtual().name(builder.name() + "-", 0).factory();
        executor = task -> threads.newThread(task).start();
        endpoints = new Endpoints(builder.addresses().stream()
                .map(address ->
                        Channels.open(address, builder.tls(), settings, builder.name(), builder.space(), executor))
                .toList());
        calls = new Calls(settings, builder.credentials(), endpoints, executor);
        leases = new Leases(calls);
        keyValues = new KeyValues(calls);
        places = new DedicatedSessions(calls, this::anotherSession);
        List<String> registryAddresses = builder.registryAddresses();
        Channels.Tls tls = builder.tls();
        registry = () -> new RegistryHttp(registryAddresses, tls, calls, executor);
        calls.start();
    }

    /**
     * Creates a client with default settings, without TLS or a login. It sends no request yet.
     *
     * @param addresses of all nodes, or of as many as are known: comma-separated {@code host:port}
     */
    public static Meridian connect(String addresses) {
        return builder(addresses).connect();
    }

    /** Returns a builder, for settings beyond {@link #connect}. */
    public static MeridianBuilder builder(String addresses) {
        return new MeridianBuilder(Channels.addresses(addresses));
    }

    /** Returns the store. */
    public KeyValues kv() {
        return keyValues;
    }

    /** Returns the service registry; see {@link MeridianBuilder#registry}. */
    public synchronized Services services() {
        Services known = services;
        if (known == null) {
            known = new Services(registry.get(), settings, executor);
            services = known;
        }
        return known;
    }

    /** Watches the keys from now on, including every change acknowledged after this returns. */
    public Watch watch(KeyRange range) {
        // A read gets the current revision, whichever node the watch starts on.
        Listing now = keyValues.list(range, ReadOptions.DEFAULT.limited(1).withoutValues());
        return watchFrom(range, now.revision() + 1);
    }

    /** Watches the key from now on. */
    public Watch watch(String key) {
        return watch(KeyRange.key(key));
    }

    /** Watches the keys from this revision on, which may be old unless it was compacted. */
    public Watch watchFrom(KeyRange range, long revision) {
        return new Watch(calls, range, revision);
    }

    /**
     * As {@link #watch(KeyRange)}, and calls the listener on its own thread until the watch is closed. If it ends for
     * another reason, the listener has received {@link WatchSignal.Compacted}, or the thread exits with an exception.
     */
    public Watch watch(KeyRange range, Consumer<WatchSignal> listener) {
        Watch watch = watch(range);
        executor.execute(() -> watch.tell(listener));
        return watch;
    }

    /** Grants a new lease, which only its owner renews. A TTL below the cluster's minimum is raised to that. */
    public Lease lease(Duration timeToLive) {
        return leases.grant(timeToLive);
    }

    /**
     * Returns the client's own session, which locks and elections use by default. It is opened on first use, and again
     * after it was lost.
     */
    public Session session() {
        opening.lock();
        try {
            Session known = ownSession;
            if (known == null || !known.isAlive()) {
                known = anotherSession();
                ownSession = known;
            }
            return known;
        } finally {
            opening.unlock();
        }
    }

    /** Opens a separate session, which ends when it or the client is closed. */
    public Session openSession(Duration timeToLive) {
        Session session = Session.open(leases, timeToLive, executor, sessions::remove);
        sessions.add(session);
        return session;
    }

    /** Returns the number of open sessions. */
    int sessions() {
        return sessions.size();
    }

    /** Returns a lock that is held through the client's own session. */
    public FencedLock lock(String name) {
        return lock(Bytes.utf8(name));
    }

    /** Returns a lock that is held through the client's own session. */
    public FencedLock lock(Bytes name) {
        return new FencedLock(name, entrance(this, name, new WaitQueue(calls, name), this::session));
    }

    /** Returns a lock that is held through this session. */
    public FencedLock lock(Bytes name, Session session) {
        return new FencedLock(name, entrance(owner(session), name, new WaitQueue(calls, name), alive(session)));
    }

    /** Returns a read-write lock. Holds have their own sessions. */
    public FencedReadWriteLock readWriteLock(String name) {
        return readWriteLock(Bytes.utf8(name));
    }

    /** Returns a read-write lock. Holds have their own sessions. */
    public FencedReadWriteLock readWriteLock(Bytes name) {
        return new FencedReadWriteLock(side(named(name), Side.READ), side(named(name), Side.WRITE));
    }

    private FencedLock side(Bytes name, Side side) {
        return new FencedLock(name, new ReadWriteAcquire(places, name, side, owners));
    }

    /** Returns a distributed semaphore. Holds have their own sessions. */
    public SharedSemaphore semaphore(String name) {
        return semaphore(Bytes.utf8(name));
    }

    /** Returns a distributed semaphore. Holds have their own sessions. */
    public SharedSemaphore semaphore(Bytes name) {
        return new SharedSemaphore(named(name), places);
    }

    /** Returns a distributed countdown latch. */
    public SharedLatch latch(String name) {
        return latch(Bytes.utf8(name));
    }

    /** Returns a distributed countdown latch. */
    public SharedLatch latch(Bytes name) {
        return new SharedLatch(named(name), calls);
    }

    /** Returns a barrier that opens when this many parties have arrived. */
    public SharedBarrier barrier(String name, int parties) {
        return barrier(Bytes.utf8(name), parties);
    }

    /** Returns a barrier that opens when this many parties have arrived. */
    public SharedBarrier barrier(Bytes name, int parties) {
        return new SharedBarrier(named(name), parties, calls, this::anotherSession);
    }

    /** Returns a distributed atomic long. */
    public SharedLong atomicLong(String name) {
        return atomicLong(Bytes.utf8(name));
    }

    /** Returns a distributed atomic long. */
    public SharedLong atomicLong(Bytes name) {
        return new SharedLong(named(name), calls);
    }

    /** Returns a distributed atomic reference. */
    public SharedReference atomicReference(String name) {
        return atomicReference(Bytes.utf8(name));
    }

    /** Returns a distributed atomic reference. */
    public SharedReference atomicReference(Bytes name) {
        return new SharedReference(named(name), calls);
    }

    private Session anotherSession() {
        return openSession(settings.sessionTimeToLive());
    }

    /** Returns an election in which the client campaigns with its own session. */
    public Election election(String name) {
        return election(Bytes.utf8(name));
    }

    /** Returns an election in which the client campaigns with its own session. */
    public Election election(Bytes name) {
        return election(name, this, this::session);
    }

    /** Returns an election in which the client campaigns with this session. */
    public Election election(Bytes name, Session session) {
        return election(name, owner(session), alive(session));
    }

    private Election election(Bytes name, Object owner, Supplier<Session> session) {
        WaitQueue queue = new WaitQueue(calls, name);
        return new Election(name, calls, value -> entrance(owner, name, new Campaign(queue, value), session));
    }

    /** @param owner the session's owner: a session is in a queue only once */
    private record TurnKey(Object owner, Bytes name) {}

    /** The client's own session has the same owner even when it is passed explicitly. */
    private Object owner(Session session) {
        return session.equals(ownSession) ? this : session;
    }

    private AcquireStrategy entrance(Object owner, Bytes name, QueuedResource resource, Supplier<Session> session) {
        return new LocalQueueAcquire(calls, turns, new TurnKey(owner, named(name)), resource, session);
    }

    private static Bytes named(Bytes name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a name is empty: it needs at least one byte");
        }
        return name;
    }

    private static Supplier<Session> alive(Session session) {
        return () -> {
            session.requireAlive();
            return session;
        };
    }

    /**
     * Closes all sessions, so that other clients need not wait for their holds, and then all connections. In-flight
     * calls fail, but may still be applied.
     */
    @Override
    public void close() {
        Optional.ofNullable(services).ifPresent(Services::close);
        closeSessions();
        calls.close();
        endpoints.close();
    }

    private void closeSessions() {
        Deadline deadline = Deadline.in(CLOSING_TIMEOUT);
        // A session that cannot be revoked now expires with its lease.
        List.copyOf(sessions).stream()
                .map(session -> session.end(deadline))
                .toList()
                .forEach(PendingCall::awaitEnd);
    }
}

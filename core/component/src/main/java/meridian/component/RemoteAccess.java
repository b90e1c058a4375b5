package meridian.component;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.access.Access;
import meridian.access.AccessCodec;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.server.PipeRpc;
import meridian.server.PipeRpc.Method;

/** In a child process: what the node's {@link AccessFeed} provides. No method blocks. */
public final class RemoteAccess {
    static final Method<Heartbeat, Boolean> HEARTBEAT = new Method<>("heartbeat", Heartbeat.class, Boolean.class);
    static final Method<Bytes, Boolean> SET_ACCESS = new Method<>("set-access", Bytes.class, Boolean.class);
    static final Method<AuditEntry, Boolean> AUDIT = new Method<>("audit", AuditEntry.class, Boolean.class);

    /** Returns the caller; empty if the login failed. */
    static final Method<Login, Bytes> LOGIN = new Method<>("login", Login.class, Bytes.class);

    private static final int LOGIN_TIMEOUT_SECONDS = 5;

    /** A request can name thousands of resources, and must not displace the rest of the audit log. */
    private static final int AUDIT_ENTRIES_PER_TICK = 50;

    /** In ticks, not in time, so that a suspended machine does not count. */
    private static final int TICKS_WITHOUT_HEARTBEAT_MAX = 15;

    private final PipeRpc node;
    private final Semaphore auditSlots = new Semaphore(AUDIT_ENTRIES_PER_TICK);

    /** Negative until the node sends heartbeats regularly, which is after the start. */
    private final AtomicInteger ticksWithoutHeartbeat = new AtomicInteger(Integer.MIN_VALUE);

    private volatile boolean started;
    private volatile PendingRestore.Missing restoring = PendingRestore.Missing.NONE;
    private volatile Access access = Access.EMPTY;
    private volatile String diskRefusal = "";

    /** From this machine's clock to the node's, which follows the cluster. */
    private volatile long clockOffsetMillis;

    /** @param diskRefusal why writes are refused; empty if they are not */
    record Heartbeat(long unixMillis, String diskRefusal, PendingRestore.Missing restoring) {}

    record Login(String name, String secret, String host) {}

    /** @param changed is called after each change of users or roles */
    public RemoteAccess(PipeRpc node, Runnable changed) {
        this.node = node;
        node.perform(HEARTBEAT, heartbeat -> {
            clockOffsetMillis = heartbeat.unixMillis - Machine.clock().unixMillis();
            diskRefusal = heartbeat.diskRefusal;
            restoring = heartbeat.restoring;
            if (started) {
                ticksWithoutHeartbeat.set(0);
            }
        });
        node.perform(SET_ACCESS, encoded -> {
            access = AccessCodec.readAll(new ByteReader(encoded.array()));
            changed.run();
        });
    }

    /** To be called once a second after the start. The process exits if its node is frozen, since it would learn of no revocation. */
    public void tick() {
        started = true;
        if (ticksWithoutHeartbeat.incrementAndGet() > TICKS_WITHOUT_HEARTBEAT_MAX) {
            // Without a message, which would block if the pipe is full.
            Runtime.getRuntime().halt(1);
        }
        auditSlots.release(AUDIT_ENTRIES_PER_TICK - auditSlots.availablePermits());
    }

    public Access state() {
        return access;
    }

    public long unixMillis() {
        return Machine.clock().unixMillis() + clockOffsetMillis;
    }

    /** Returns the items that clients must not use yet. */
    public PendingRestore.Missing restoring() {
        return restoring;
    }

    public Optional<String> diskRefusal() {
        return Optional.of(diskRefusal).filter(text -> !text.isEmpty());
    }

    /** Logs in like {@link AccessControl#login}, or with a workload's identity token and no name. It also fails if the node does not respond. */
    public CompletableFuture<Optional<Caller>> login(String name, String secret, String host) {
        return node.call(LOGIN, new Login(name, secret, host))
                .orTimeout(LOGIN_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(caller -> caller.isEmpty() ? Optional.empty() : Optional.of(decode(caller)));
    }

    public static Caller decode(Bytes caller) {
        return AccessCodec.readCaller(new ByteReader(caller.array()));
    }

    public void audit(AuditEntry entry) {
        if (auditSlots.tryAcquire()) {
            node.call(AUDIT, entry);
        }
    }
}

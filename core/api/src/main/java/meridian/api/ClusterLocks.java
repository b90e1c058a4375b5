package meridian.api;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.base.Randomness;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.cluster.SystemState;
import meridian.server.Refusal;
import meridian.store.GroupControl;

/**
 * Lets one request at a time in the whole cluster change a resource or an application.
 *
 * <p>A lock is a row of the system state that names its holder. It needs no timeout: the next request asks the holder's node whether it
 * still uses the lock, and takes it over if it does not, or if it does not respond and the failure detector suspects it. Such a node may only be cut
 * off, so a long task checks its lock before each step, with {@link Lock#requireHeld}.
 */
public final class ClusterLocks {
    private static final Rpc.Spec<Long, Boolean> HOLDS = Rpc.Spec.of("api-lock-held", Long.class, Boolean.class);
    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(2);

    private final Cluster cluster;
    private final SystemState state;
    private final Randomness randomness;
    private final Set<Long> held = ConcurrentHashMap.newKeySet();
    private final Rpc<Long, Boolean> holds;

    record Holder(String node, long id) {}

    public ClusterLocks(Cluster cluster, GroupControl group, Randomness randomness) {
        this.cluster = cluster;
        this.state = new SystemState(group, "api-locks");
        this.randomness = randomness;
        this.holds = cluster.rpc(HOLDS, held::contains);
    }

    /** A lock that this node has acquired. */
    public final class Lock implements AutoCloseable {
        private final String name;
        private final Holder self = new Holder(cluster.self().node().name(), randomness.nextLong());

        private Lock(String name) {
            this.name = name;
        }

        public long id() {
            return self.id;
        }

        private boolean tryAcquire() {
            Optional<Holder> previous = row(name).get();
            return previous.filter(ClusterLocks.this::isActive).isEmpty()
                    && state.transact(txn -> {
                        boolean unchanged = row(name).get(txn).equals(previous);
                        if (unchanged) {
                            row(name).put(txn, self);
                        }
                        return unchanged;
                    });
        }

        /** Throws unless this node still has the lock. */
        public void requireHeld() {
            Refusal.unless(
                    state.transact(txn -> row(name).get(txn).equals(Optional.of(self))),
                    REFUSED,
                    "Another node has taken over the lock of " + name + ".");
        }

        @Override
        public void close() {
            held.remove(self.id);
            try {
                state.update(txn -> row(name)
                        .get(txn)
                        .filter(self::equals)
                        .ifPresent(_ -> row(name).delete(txn)));
            } catch (SystemState.Unavailable _) {
                // The next request learns from this node that the lock is free.
            }
        }
    }

    /** @throws Refusal if the lock is still in use after the timeout */
    public Lock acquire(String name, Duration timeout) {
        Lock lock = new Lock(name);
        held.add(lock.id());
        boolean acquired = false;
        try {
            acquired = Poll.until(timeout, lock::tryAcquire);
        } finally {
            if (!acquired) {
                held.remove(lock.id());
            }
        }
        if (!acquired) {
            throw new Refusal(BUSY, "Another request is changing " + name + ": try again when it has ended.");
        }
        return lock;
    }

    /** Returns whether the lock with this {@link Lock#id} is still in use on its node. */
    public boolean isActive(String node, long id) {
        NodeId holder = new NodeId(node);
        return holds.call(holder, id, RPC_TIMEOUT)
                .exceptionally(_ -> cluster.nodes(ClusterMember::isAlive).contains(holder))
                .join();
    }

    private boolean isActive(Holder holder) {
        return isActive(holder.node, holder.id);
    }

    private JsonRow<Holder> row(String name) {
        return new JsonRow<>(state, name, Holder.class);
    }
}

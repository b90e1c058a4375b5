package meridian.registry.check;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cluster.ClusterMember;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Ref;
import meridian.registry.write.Command;

/** Provides all that {@link CheckRunner} needs of its node, so that a simulation can replace it. No method blocks. */
public interface CheckEnvironment {
    NodeId self();

    Ticker ticker();

    Catalog catalog();

    /** Returns the members that are not dead, including this node. */
    List<ClusterMember> members();

    boolean isLeader();

    /** Runs a task after a delay. All tasks run on one thread. */
    void schedule(Duration delay, Runnable task);

    /** Probes from this node, and completes within the check's timeout. */
    CompletableFuture<Observation> probe(Check check);

    /** Calls {@link CheckRunner#observe} on another node. */
    CompletableFuture<Observation> observe(NodeId observer, Check check, Duration timeout);

    /** Calls {@link CheckRunner#remainingTtl} on another node. */
    CompletableFuture<Long> remainingTtl(NodeId via, TtlQuery query, Duration timeout);

    CompletableFuture<?> write(Command command);

    /** Asks for the milliseconds until a TTL check expires, by the heartbeats that one node has received. */
    record TtlQuery(NodeId observer, Ref check, long ttlMillis) {}
}

package meridian.cache.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.persistence.Assignment;
import meridian.cache.persistence.PersistentShard;
import meridian.cache.persistence.Position;
import meridian.cluster.ClusterMember;
import meridian.component.ComponentStatus;
import meridian.component.PendingRestore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a persistent shard to the shard map and to its clients. */
final class PersistentRole implements ShardRole {
    private static final Logger LOG = LoggerFactory.getLogger(PersistentRole.class);

    /** The first election after a start is no failure, unless it takes longer than 15 seconds. */
    private static final int STARTING_TICKS = 150;

    private final int number;
    private final PersistentShard shard;
    private final NodeId self;
    private final ForwardingProxy relay;
    private ShardMap.Shard now = ShardMap.Shard.UNASSIGNED;
    private boolean connected;
    private int startingTicks = STARTING_TICKS;
    private volatile Optional<NodeId> primary = Optional.empty();
    private volatile List<String> voters = List.of();
    private volatile long uncommittedWrites;

    PersistentRole(int number, PersistentShard shard, NodeId self, ForwardingProxy relay) {
        this.number = number;
        this.shard = shard;
        this.self = self;
        this.relay = relay;
        shard.onChange(this::route);
    }

    @Override
    public Cache cache() {
        return shard.cache();
    }

    @Override
    public Optional<NodeId> primary() {
        return primary;
    }

    @Override
    public boolean isOwn() {
        return primary.equals(Optional.of(self));
    }

    private boolean isMine() {
        return now.owner().equals(self.name());
    }

    @Override
    public void poll(ShardMap.Shard next, boolean hasLeader, Map<String, NodeId> elsewhere) {
        now = next;
        connected = hasLeader;
        route();
    }

    @Override
    public void tick(List<ClusterMember> members, int replicas) {
        List<String> all = members.stream().map(each -> each.node().name()).toList();
        List<String> staying = members.stream()
                .filter(each -> !each.draining())
                .map(each -> each.node().name())
                .toList();
        shard.poll(new Assignment(now.owner(), now.replicas(), Math.min(replicas, all.size()) + 1, all, staying));
        if (isOwn()) {
            cache().expireSome();
        }
        voters = all.stream().filter(node -> isMine() && shard.mayBeVoter(node)).toList();
        uncommittedWrites = shard.uncommittedWrites();
        startingTicks = Math.max(0, startingTicks - 1);
    }

    /** Its timeouts and its fsync interval are counted in ticks. */
    @Override
    public boolean needsFrequentPolls() {
        return true;
    }

    private boolean mayBeWritable() {
        return !now.isOn(self.name()) || shard.isWritableOn(now.owner());
    }

    /** New clients wait here until the primary serves, since it would disconnect them. */
    private void route() {
        Optional<NodeId> owner = now.ownerIfAny().map(NodeId::new);
        boolean serves = isMine() ? shard.isServing() : owner.equals(primary) || mayBeWritable();
        Optional<NodeId> next =
                owner.filter(_ -> serves && connected && now.successor().isEmpty());
        if (!next.equals(primary)) {
            primary = next;
            for (Client client : cache().clients()) {
                // Its connection closes later, and until then it must not run commands.
                client.close();
                cache().disconnect(client);
                client.outlet().close();
            }
            relay.closeAll(number);
            next.ifPresent(node -> LOG.info("{} is the primary of cache shard {}", node, number));
        }
        if (serves && now.isOn(self.name())) {
            startingTicks = 0;
        }
    }

    @Override
    public boolean isInSync() {
        return now.successor().isEmpty()
                && (isMine()
                        ? cache().replicas() >= now.replicas().size() && voters.containsAll(now.replicas())
                        : !now.isOn(self.name()) || shard.isCurrent());
    }

    @Override
    public Optional<CacheCluster.Health> problem() {
        if (shard.corruption().isPresent()) {
            return health(
                    ComponentStatus.State.FAILED,
                    shard.corruption().get() + ": if no other node has a copy, delete it and restore a backup");
        }
        if (now.owner().isEmpty()) {
            return startingTicks > 0
                    ? Optional.empty()
                    : health(
                            ComponentStatus.State.FAILED,
                            "no shard map: the store needs a leader with the same cache.persistence and cache.shards");
        }
        if (!mayBeWritable()) {
            return health(
                    startingTicks > 0 ? ComponentStatus.State.STARTING : ComponentStatus.State.DEGRADED,
                    "shard " + number + " accepts no writes: waiting for a majority of its copies");
        }
        return shard.isLoading()
                ? health(ComponentStatus.State.STARTING, PendingRestore.MESSAGE)
                : shard.diskRefusal().flatMap(reason -> health(ComponentStatus.State.DEGRADED, reason));
    }

    private static Optional<CacheCluster.Health> health(ComponentStatus.State state, String reason) {
        return Optional.of(new CacheCluster.Health(state, reason));
    }

    @Override
    public boolean mayHaveLostWrites() {
        return shard.mayHaveLostWrites();
    }

    @Override
    public boolean needs(NodeId node) {
        return voters.contains(node.name());
    }

    @Override
    public CacheCluster.Lag lag() {
        return new CacheCluster.Lag(uncommittedWrites, 0, 0);
    }

    @Override
    public ShardMap.Holding holding() {
        Position position = shard.position();
        return new ShardMap.Holding(
                !position.equals(Position.NONE),
                shard.isCurrent() && shard.isWritableOn(now.owner()) ? now.term() : 0,
                position.index(),
                shard.canHandOverTo(now.successor()),
                position.epoch(),
                shard.isBehind());
    }
}

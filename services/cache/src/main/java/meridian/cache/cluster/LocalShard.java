package meridian.cache.cluster;

import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.base.ByteReader;
import meridian.base.NodeId;
import meridian.cache.engine.Cache;
import meridian.cache.region.RegionSync;
import meridian.cache.region.Regions;
import meridian.net.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A shard without persistence. */
final class LocalShard implements ShardRole {
    private static final Logger LOG = LoggerFactory.getLogger(LocalShard.class);

    private final int number;
    private final Cache cache;
    private final NodeId self;
    private final ReplicationSender replicas;
    private final ReplicationReceiver follower;
    private final ForwardingProxy relay;
    private final Optional<RegionSync> sync;
    private ShardMap.Shard now = ShardMap.Shard.UNASSIGNED;
    private volatile Optional<NodeId> primary = Optional.empty();
    private long positionAtTakeover;

    LocalShard(
            int number,
            Cache cache,
            CacheCluster.Layout layout,
            Transport links,
            EventLoop loop,
            ForwardingProxy relay) {
        this.number = number;
        this.cache = cache;
        this.self = links.self();
        this.replicas = new ReplicationSender(number, cache, links, loop);
        this.follower = new ReplicationReceiver(cache);
        this.relay = relay;
        this.sync = Optional.of(layout.regions())
                .filter(Regions::areApart)
                .map(regions -> new RegionSync(cache, regions, layout.region(), links, loop));
        cache.write(replicas);
    }

    @Override
    public Cache cache() {
        return cache;
    }

    ReplicationReceiver follower() {
        return follower;
    }

    @Override
    public Optional<NodeId> primary() {
        return primary;
    }

    @Override
    public boolean isOwn() {
        return primary.filter(self::equals).isPresent();
    }

    private boolean isMine() {
        return now.owner().equals(self.name());
    }

    @Override
    public void poll(ShardMap.Shard next, boolean connected, Map<String, NodeId> elsewhere) {
        boolean moved = next.term() != now.term();
        if (moved && isMine()) {
            follower.inherit(now.term(), replicas.position());
            replicas.stop();
            sync.ifPresent(RegionSync::stop);
        }
        now = next;
        if (moved) {
            positionAtTakeover = replicas.position();
        }
        if (moved && isMine() && !follower.holding().whole()) {
            // An incomplete replica has stale values, and keys without their states.
            follower.forget();
        }
        follower.expect(next.term());
        Optional<NodeId> serving = next.ownerIfAny()
                .filter(_ -> connected && next.successor().isEmpty())
                .map(NodeId::new);
        if (moved || !serving.equals(primary)) {
            primary = serving;
            // Clients reconnect, and find the new primary.
            cache.clients().forEach(client -> client.outlet().close());
            relay.closeAll(number);
            if (moved && serving.isPresent()) {
                LOG.info("{} is the primary of cache shard {}", next.owner(), number);
            }
        }
        if (isMine()) {
            replicas.poll(next.replicas().stream().map(NodeId::new).collect(Collectors.toSet()), next.term());
            if (isOwn()) {
                cache.expireSome();
                sync.ifPresent(each -> each.poll(elsewhere));
            } else {
                replicas.send();
            }
        } else if (serving.isPresent() && !next.replicas().contains(self.name())) {
            follower.forget();
        }
    }

    @Override
    public boolean isInSync() {
        return now.successor().isEmpty()
                && (isMine()
                        ? replicas.replicas() >= now.replicas().size()
                        : !now.isOn(self.name()) || follower.holding().whole());
    }

    @Override
    public boolean needsFrequentPolls() {
        return isOwn() && (sync.isPresent() || cache.hasExpiringKeys());
    }

    byte[] receive(NodeId sender, ByteReader deltas) {
        return sync.filter(_ -> isOwn())
                .map(each -> each.receive(sender, deltas))
                .orElseGet(RegionSync::refusal);
    }

    @Override
    public CacheCluster.Lag lag() {
        RegionSync.Stats regions = sync.map(RegionSync::metrics).orElseGet(() -> new RegionSync.Stats(0, 0));
        return new CacheCluster.Lag(replicas.unconfirmedWrites(), regions.backlog(), regions.forgotten());
    }

    /** The newest snapshot counts. That of a shard which began empty and was not written to would displace one that has the keys. */
    boolean isWorthSaving() {
        boolean hasKeys =
                cache.databases().stream().anyMatch(each -> each.keys().size() > 0);
        return holding().whole() && (hasKeys || replicas.position() > positionAtTakeover);
    }

    @Override
    public ShardMap.Holding holding() {
        if (!isMine()) {
            return follower.holding();
        }
        boolean released = !now.successor().isEmpty() && !isOwn() && replicas.isComplete(new NodeId(now.successor()));
        return new ShardMap.Holding(true, now.term(), replicas.position(), released);
    }
}

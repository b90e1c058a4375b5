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

/** What this node has of one shard: all of it as its owner, a copy, or nothing. Used by the cache's thread. */
final class LocalShard {
    private static final Logger LOG = LoggerFactory.getLogger(LocalShard.class);

    private final int number;
    private final Cache cache;
    private final NodeId self;
    private final ReplicationSender copies;
    private final ReplicationReceiver follower;
    private final ForwardingProxy relay;
    private final Optional<RegionSync> sync;
    private ShardMap.Shard now = ShardMap.Shard.NOBODYS;
    private Optional<NodeId> owner = Optional.empty();
    private long positionAtTakeover;

    LocalShard(int number, Cache cache, CacheCluster.Layout layout, Transport links, EventLoop loop, ForwardingProxy relay) {
        this.number = number;
        this.cache = cache;
        this.self = links.self();
        this.copies = new ReplicationSender(number, cache, links, loop);
        this.follower = new ReplicationReceiver(cache);
        this.relay = relay;
        this.sync = Optional.of(layout.regions())
                .filter(Regions::areApart)
                .map(regions -> new RegionSync(cache, regions, layout.region(), links, loop));
        cache.write(copies);
    }

    Cache cache() {
        return cache;
    }

    ReplicationReceiver follower() {
        return follower;
    }

    /** Who serves it; nobody while it moves. */
    Optional<NodeId> owner() {
        return owner;
    }

    boolean isOwn() {
        return owner.filter(self::equals).isPresent();
    }

    private boolean isMine() {
        return now.owner().equals(self.name());
    }

    /**
     * Called several times a second, and whenever something has changed.
     *
     * @param connected does this node know a leader of the store? Else others may have taken over what it owns
     * @param elsewhere who owns the shard in other regions
     */
    void poll(ShardMap.Shard next, boolean connected, Map<String, NodeId> elsewhere) {
        boolean moved = next.term() != now.term();
        if (moved && isMine()) {
            follower.inherit(now.term(), copies.position());
            copies.stop();
            sync.ifPresent(RegionSync::stop);
        }
        now = next;
        if (moved) {
            positionAtTakeover = copies.position();
        }
        if (moved && isMine() && !follower.holding().whole()) {
            // Half a copy has values that were changed since, and keys without their states.
            follower.forget();
        }
        follower.expect(next.term());
        Optional<NodeId> serving = next.ownerIfAny()
                .filter(_ -> connected && next.successor().isEmpty())
                .map(NodeId::new);
        if (moved || !serving.equals(owner)) {
            owner = serving;
            // Clients come again, and find the new one.
            cache.clients().forEach(client -> client.outlet().close());
            relay.closeAll(number);
            if (moved && serving.isPresent()) {
                LOG.info("{} owns shard {} of the cache", next.owner(), number);
            }
        }
        if (isMine()) {
            copies.poll(next.copies().stream().map(NodeId::new).collect(Collectors.toSet()), next.term());
            if (isOwn()) {
                cache.expireSome();
                sync.ifPresent(each -> each.poll(elsewhere));
            } else {
                copies.send();
            }
        } else if (serving.isPresent() && !next.copies().contains(self.name())) {
            follower.forget();
        }
    }

    /** Whether this node, as primary or replica, has nothing left to copy. */
    boolean isInSync() {
        return now.successor().isEmpty()
                && (isMine()
                        ? copies.copies() >= now.copies().size()
                        : !now.isOn(self.name()) || follower.holding().whole());
    }

    byte[] receive(NodeId sender, ByteReader deltas) {
        return sync.filter(_ -> isOwn())
                .map(each -> each.receive(sender, deltas))
                .orElseGet(RegionSync::refusal);
    }

    CacheCluster.Lag lag() {
        RegionSync.Figures regions = sync.map(RegionSync::figures).orElseGet(() -> new RegionSync.Figures(0, 0));
        return new CacheCluster.Lag(copies.unconfirmedWrites(), regions.backlog(), regions.forgotten());
    }

    /** The newest snapshot counts. That of a shard which began empty and was not written to would displace one that has the keys. */
    boolean isWorthSaving() {
        boolean hasKeys =
                cache.databases().stream().anyMatch(each -> each.keys().size() > 0);
        return holding().whole() && (hasKeys || copies.position() > positionAtTakeover);
    }

    ShardMap.Holding holding() {
        if (!isMine()) {
            return follower.holding();
        }
        boolean released = !now.successor().isEmpty() && !isOwn() && copies.isComplete(new NodeId(now.successor()));
        return new ShardMap.Holding(true, now.term(), copies.position(), released);
    }
}

package meridian.cache.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cache.cluster.ShardMap.Holding;
import meridian.cache.persistence.PersistentCache;
import meridian.cache.region.Regions;
import meridian.component.Impact;
import meridian.component.Impact.Loss;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;

/** The impact of a region's failure on the cache. */
final class CacheImpact {

    private static final Impact ASYNCHRONOUS = Impact.loses(Loss.RECENT_WRITES, "replication is asynchronous");

    private final ShardAgent agent;
    private final CacheCluster.Layout layout;
    private final Optional<PersistentCache> persistent;

    CacheImpact(ShardAgent agent, CacheCluster.Layout layout, Optional<PersistentCache> persistent) {
        this.agent = agent;
        this.layout = layout;
        this.persistent = persistent;
    }

    List<ResourceImpact> survey() {
        ShardView view = agent.view();
        List<ResourceImpact> all = new ArrayList<>();
        all.add(resource(
                "cache", layout.regions().areApart() ? failure -> regional(view, failure) : global(view.map())));
        if (!layout.durable().isEmpty()) {
            all.add(resource("durable cache keys", failure -> failure.storedIn(ResourceImpact.DEFAULT_SPACE)));
        }
        return all;
    }

    private static ResourceImpact resource(String name, Function<RegionFailure, Impact> impact) {
        return new ResourceImpact(name, ResourceImpact.usersOf("cache"), impact);
    }

    private Function<RegionFailure, Impact> global(ShardMap map) {
        Map<NodeId, List<Holding>> held = agent.holdings();
        List<Function<RegionFailure, Impact>> shards = IntStream.range(
                        0, map.shards().size())
                .mapToObj(i -> shard(i, map.shards().get(i), held))
                .toList();
        return failure -> Impact.worst(shards.stream().map(shard -> shard.apply(failure)))
                .and(failure.needs(ResourceImpact.DEFAULT_SPACE));
    }

    private Function<RegionFailure, Impact> shard(int index, ShardMap.Shard shard, Map<NodeId, List<Holding>> held) {
        List<String> ready = held.entrySet().stream()
                .filter(each -> shard.isOn(each.getKey().name()))
                .filter(each -> each.getValue().get(index).whole()
                        && each.getValue().get(index).term() == shard.term())
                .map(each -> each.getKey().name())
                .toList();
        List<String> silent = Stream.concat(shard.ownerIfAny().stream(), shard.replicas().stream())
                .filter(node -> !held.containsKey(new NodeId(node)))
                .toList();
        Optional<Set<String>> voters = persistent.map(cache -> cache.voters(index));
        return failure -> {
            if (shard.owner().isEmpty() || silent.stream().anyMatch(failure::spares)) {
                return Impact.unknown("a primary or replica has not reported");
            }
            Impact failover = ASYNCHRONOUS.when(!failure.spares(shard.owner())
                    && persistent.filter(PersistentCache::isSynchronous).isEmpty());
            return failover.and(voters.map(all -> failure.ofMajority(all, ready))
                    .orElseGet(() -> Impact.loses(Loss.DATA, "a shard has no complete replica left")
                            .when(ready.stream().noneMatch(failure::spares))));
        };
    }

    private Impact regional(ShardView view, RegionFailure failure) {
        Regions regions = layout.regions();
        if (Stream.concat(Stream.of(view.map()), view.otherRegions().values().stream())
                .noneMatch(
                        map -> map.shards().stream().map(ShardMap.Shard::owner).allMatch(failure::spares))) {
            return Impact.unknown("no other region has all its primaries");
        }
        if (!regions.shareValues()) {
            return Impact.loses(Loss.DATA, "each region has its own keys");
        }
        return regions.mode() == Regions.Mode.ACTIVE
                ? ASYNCHRONOUS
                : Impact.stops("only its home accepts writes")
                        .and(ASYNCHRONOUS)
                        .when(regions.home().equals(failure.region()));
    }
}

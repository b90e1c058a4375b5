package meridian.cache.cluster;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cache.cluster.ShardMap.Holding;
import meridian.cache.cluster.ShardMap.Report;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.component.ComponentStatus;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.raft.Replicator;
import meridian.store.Store;

/**
 * Maintains the {@link ShardMap}: the store's leader polls all nodes, decides, and distributes the map. Its term is
 * part of the map's version, which fences earlier leaders. With a cache per region, each region has a map. Used by the
 * cache's thread.
 */
final class ShardController {
    private static final Service SERVICE = new Service(53, "cache-placement", Service.Lane.URGENT);

    /** Nodes with and without persistence never share a map. */
    private static final Service PERSISTENT = Service.named("cache-persistent-placement", Service.Lane.URGENT);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Longer than an isolated node keeps serving. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    /** An election this short goes unnoticed. */
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(1);

    /** How long a new leader waits for nodes that may have a newer map. */
    private static final Duration INTRODUCTION = Duration.ofSeconds(1);

    private static final Duration WARM_START_MAX = Duration.ofSeconds(15);

    /** Of a version, below the term. */
    private static final int COUNTER_BITS = 24;

    /** Half a second; changes are sent at once. */
    private static final int POLLS_BETWEEN = 5;

    /** A node that the leader has not polled for this long tells it that the cache is in use. */
    private static final Duration UNPOLLED_MAX = Duration.ofSeconds(1);

    private final Store store;
    private final Cluster cluster;
    private final Transport links;
    private final EventLoop loop;
    private final Ticker ticker;
    private final CacheCluster.Layout layout;

    /** The region whose map applies here; empty if all regions share one. */
    private final String region;

    private final boolean persistent;
    private final String place;
    private final BooleanSupplier ready;
    private final List<ShardRole> shards;
    private final Map<NodeId, LastReport> received = new HashMap<>();
    private final Set<NodeId> requested = new HashSet<>();
    private final Map<String, ShardMap> maps = new TreeMap<>();

    /** When each region was last completely unreachable. */
    private final Map<String, Long> unreached = new HashMap<>();

    private volatile CacheCluster.Health health =
            new CacheCluster.Health(ComponentStatus.State.STARTING, "no primary yet");
    private volatile Optional<ShardMap> applied = Optional.empty();
    private Set<NodeId> members = Set.of();
    private long term;
    private long leadsSince;

    /** At the last poll. A pause of the process since then is no loss of the leader. */
    private boolean hasLeader;

    private long leaderSeen;
    private long lastContact;
    private int polls;

    /** @param report empty if the node does not take part */
    private record LastReport(long when, String region, Optional<Report> report) {}

    ShardController(CacheCluster.Surroundings node, CacheCluster.Layout layout, List<ShardRole> shards) {
        this.store = node.store();
        this.cluster = node.cluster();
        this.links = node.links();
        this.loop = node.loop();
        this.ticker = node.ports().ticker();
        this.ready = node.ready();
        this.layout = layout;
        this.region = layout.regions().areApart() ? layout.region() : "";
        this.place = layout.address().toString();
        this.shards = shards;
        this.persistent = shards.getFirst() instanceof PersistentRole;

        this.leaderSeen = ticker.nanos();
        this.lastContact = leaderSeen - UNPOLLED_MAX.toNanos();
    }

    /** @param inUse is called when another node shows that the cache is in use */
    void start(Runnable inUse) {
        links.serve(persistent ? PERSISTENT : SERVICE, (_, message) -> {
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            loop.execute(() -> {
                lastContact = ticker.nanos();
                inUse.run();
                ByteReader in = new ByteReader(message);
                take("", ShardMap.read(in));
                takeRegions(in);
                response.complete(describe());
            });
            return response;
        });
    }

    ShardMap map() {
        return map(region);
    }

    private ShardMap map(String of) {
        return maps.computeIfAbsent(of, _ -> ShardMap.empty(shards.size()));
    }

    /** A shard's primary in each of the other regions. */
    Map<String, NodeId> ownersElsewhere(int shard) {
        Map<String, NodeId> primaries = new TreeMap<>();
        maps.forEach((name, map) -> {
            if (!name.equals(region)) {
                map.shards()
                        .get(shard)
                        .ownerIfAny()
                        .map(NodeId::new)
                        .filter(members::contains)
                        .ifPresent(primary -> primaries.put(name, primary));
            }
        });
        return primaries;
    }

    /**
     * The nodes of other regions that may have subscribers: the primaries of the first shard, and the members that no
     * map lists, because the map of their region may not have arrived here yet.
     */
    List<NodeId> subscribersElsewhere() {
        List<NodeId> nodes = new ArrayList<>(ownersElsewhere(0).values());
        if (!region.isEmpty()) {
            for (NodeId node : others()) {
                if (maps.values().stream().noneMatch(map -> map.places().containsKey(node.name()))) {
                    nodes.add(node);
                }
            }
        }
        return nodes;
    }

    /** Each message begins with the map that all regions share, as versions without regions expect. */
    private ByteWriter writeShared() {
        ByteWriter out = new ByteWriter(1 << 10);
        maps.getOrDefault("", ShardMap.empty(shards.size())).write(out);
        return out;
    }

    /** At the end, which those versions do not read. */
    private byte[] withRegions(ByteWriter out) {
        if (!region.isEmpty()) {
            out.text(region).varint(maps.size());
            maps.forEach((name, map) -> map.write(out.text(name)));
        }
        return out.toArray();
    }

    /** Returns the sender's. */
    private String takeRegions(ByteReader in) {
        if (!in.hasMore()) {
            return "";
        }
        String remote = in.text();
        for (int left = in.count(); left > 0; left--) {
            take(in.text(), ShardMap.read(in));
        }
        return remote;
    }

    private void take(String name, ShardMap remote) {
        if (isSameCache(name, remote.shards().size())
                && remote.version() > map(name).version()) {
            maps.put(name, remote);
            apply();
        }
    }

    /** A cache with another shard count is a different cache. */
    private boolean isSameCache(String theirRegion, int theirShards) {
        return theirShards == shards.size() && theirRegion.isEmpty() == region.isEmpty();
    }

    private void apply() {
        boolean connected = hasLeader || ticker.since(leaderSeen).compareTo(LEADERLESS_MAX) < 0 || isRegionWhole();
        for (int i = 0; i < shards.size(); i++) {
            shards.get(i).poll(map().shards().get(i), connected, ownersElsewhere(i));
        }
    }

    /** A region that is cut off as a whole continues: no outside node can reassign its shards. */
    private boolean isRegionWhole() {
        return !region.isEmpty()
                && cluster.members().stream()
                        .filter(member ->
                                map().places().containsKey(member.node().name()))
                        .allMatch(member -> member.isAlive() || member.liveness() == ClusterMember.Liveness.STOPPED);
    }

    /** Called several times a second. */
    void poll() {
        Replicator.Status group = store.group();
        List<ClusterMember> all = cluster.members();
        members = all.stream().map(ClusterMember::node).collect(Collectors.toSet());
        hasLeader = group.leader().isPresent();
        if (hasLeader) {
            leaderSeen = ticker.nanos();
        }
        if (group.leader().filter(links.self()::equals).isPresent()) {
            lead(group.term());
        } else {
            term = 0;
            if (group.leader().isPresent() && ticker.since(lastContact).compareTo(UNPOLLED_MAX) >= 0) {
                lastContact = ticker.nanos();
                request(group.leader().get());
            }
        }
        apply();
        shards.forEach(shard -> shard.tick(all, replicas()));
        applied = Optional.of(map());
        health = shards.stream()
                .flatMap(shard -> shard.problem().stream())
                .max(Comparator.comparing(CacheCluster.Health::state))
                .orElseGet(() -> assess(all));
    }

    CacheCluster.Health health() {
        return health;
    }

    long movableShards(NodeId node) {
        Set<NodeId> staying = cluster.nodes(member -> !member.draining());
        return applied.stream()
                .filter(map -> staying.stream().map(NodeId::name).anyMatch(map.places()::containsKey))
                .flatMapToInt(map -> IntStream.range(0, shards.size())
                        .filter(i -> map.shards().get(i).isOn(node.name())
                                || shards.get(i).needs(node)))
                .count();
    }

    private CacheCluster.Health assess(List<ClusterMember> all) {
        if (!map().places().containsKey(links.self().name())) {
            return new CacheCluster.Health(ComponentStatus.State.STARTING, "joining the other nodes");
        }
        List<String> down = all.stream()
                .filter(member -> !member.isAlive()
                        && (region.isEmpty() || member.site().region().equals(region)))
                .map(member -> member.node().name())
                .toList();
        for (int i = 0; i < shards.size(); i++) {
            ShardMap.Shard shard = map().shards().get(i);
            if (shard.successor().isEmpty() && (shards.get(i).primary().isEmpty() || down.contains(shard.owner()))) {
                return new CacheCluster.Health(ComponentStatus.State.DEGRADED, "a shard has no primary");
            }
            if (!down.isEmpty()
                    && shard.replicas().stream()
                                    .filter(node -> !down.contains(node))
                                    .count()
                            < replicas()) {
                return new CacheCluster.Health(ComponentStatus.State.DEGRADED, "a replica is missing");
            }
        }
        return shards.stream().allMatch(ShardRole::isInSync)
                ? CacheCluster.Health.READY
                : new CacheCluster.Health(ComponentStatus.State.SYNCING, "copying keys");
    }

    private int replicas() {
        return shards.size() == 1 ? Integer.MAX_VALUE : layout.replicas();
    }

    private void lead(long newTerm) {
        if (newTerm != term) {
            term = newTerm;
            leadsSince = ticker.nanos();
            received.clear();
            polls = 0;
        }
        if (polls++ % POLLS_BETWEEN == 0) {
            others().forEach(this::request);
        }
        decide();
    }

    private Set<NodeId> others() {
        return members.stream().filter(node -> !node.equals(links.self())).collect(Collectors.toSet());
    }

    private void request(NodeId node) {
        if (requested.add(node)) {

            links.call(node, persistent ? PERSISTENT : SERVICE, withRegions(writeShared()), TIMEOUT)
                    .whenComplete((response, failure) -> loop.execute(() -> {
                        requested.remove(node);
                        if (failure == null && term > 0) {
                            receive(node, new ByteReader(response));
                            decide();
                        }
                    }));
        }
    }

    private void decide() {
        Set<String> regions = new TreeSet<>(maps.keySet());
        received.values().stream().filter(each -> each.report.isPresent()).forEach(each -> regions.add(each.region));
        regions.forEach(this::decide);
    }

    private void decide(String of) {
        ShardMap map = map(of);
        Set<NodeId> ended = cluster.nodes(member -> member.liveness() == ClusterMember.Liveness.STOPPED);
        Map<String, Report> alive = new HashMap<>();
        Set<String> silent = new HashSet<>();
        for (NodeId node : others()) {
            LastReport last = received.getOrDefault(node, new LastReport(leadsSince, of, Optional.empty()));
            if (!last.region.equals(of)) {
                continue;
            }
            Duration silence = ticker.since(last.when);
            if (received.containsKey(node) && silence.compareTo(TIMEOUT) < 0) {
                last.report.ifPresent(report -> alive.put(node.name(), report));
            } else if (!ended.contains(node) && (silence.compareTo(SILENCE_MAX) < 0 || isReturning(of))) {
                silent.add(node.name());
            }
        }
        if (!silent.isEmpty() && ticker.since(leadsSince).compareTo(INTRODUCTION) < 0) {
            return;
        }
        if (ready.getAsBoolean() && of.equals(region)) {
            alive.put(links.self().name(), report());
        }
        if (alive.isEmpty()) {
            unreached.put(of, ticker.nanos());
            return;
        }
        if (map.version() == 0 && awaitsSnapshots()) {
            return;
        }
        ShardMap next = map.next(
                alive, silent, cluster.members(), replicas(), Math.max(map.version() + 1, term << COUNTER_BITS));
        if (!next.equals(map)) {
            maps.put(of, next);
            apply();
            others().forEach(this::request);
        }
    }

    /** The nodes of a region that was cut off return one by one, and its primaries have kept serving. */
    private boolean isReturning(String of) {
        Long since = unreached.get(of);
        return since != null && ticker.since(since).compareTo(SILENCE_MAX) < 0;
    }

    /** At a warm start the newest snapshot may be on the node that comes last. */
    private boolean awaitsSnapshots() {
        return layout.warmStart().isPositive()
                && ticker.since(leadsSince).compareTo(WARM_START_MAX) < 0
                && !(ready.getAsBoolean()
                        && received.values().stream()
                                        .filter(each -> each.report.isPresent())
                                        .count()
                                >= others().size());
    }

    // This node's report to the leader.

    private Report report() {
        return new Report(place, shards.stream().map(ShardRole::holding).toList());
    }

    private byte[] describe() {
        ByteWriter out = writeShared();
        out.bool(ready.getAsBoolean()).text(place).varint(shards.size());
        for (ShardRole shard : shards) {
            Holding has = shard.holding();
            out.bool(has.whole()).varint(has.term()).varint(has.number()).bool(has.released());
            if (persistent) {
                out.varint(has.epoch()).bool(has.behind());
            }
        }
        return withRegions(out);
    }

    private void receive(NodeId node, ByteReader in) {
        take("", ShardMap.read(in));
        boolean takesPart = in.bool();
        String theirPlace = in.text();
        List<Holding> holdings = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            holdings.add(new Holding(
                    in.bool(),
                    in.varint(),
                    in.varint(),
                    in.bool(),
                    persistent ? in.varint() : 0,
                    persistent && in.bool()));
        }
        String theirRegion = takeRegions(in);
        received.put(
                node,
                new LastReport(
                        ticker.nanos(),
                        theirRegion,
                        Optional.of(new Report(theirPlace, holdings))
                                .filter(_ -> takesPart && isSameCache(theirRegion, holdings.size()))));
    }
}

package meridian.cache.cluster;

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
import java.util.stream.Stream;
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
import meridian.server.Tasks;
import meridian.store.Store;

/**
 * Maintains the {@link ShardMap}: the store's leader polls all nodes, decides, and distributes the map. Its term is
 * part of the map's version, which fences earlier leaders. With a cache per region, each region has a map. Used by the
 * control thread, unless noted otherwise.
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

    /** A node with a stuck thread sends no reports, so all its shards must stop serving before {@link #SILENCE_MAX}. */
    private static final Duration STUCK_MAX = Duration.ofMillis(3500);

    /** A node that the leader has not polled for this long tells it that the cache is in use. */
    private static final Duration UNPOLLED_MAX = Duration.ofSeconds(1);

    private final Store store;
    private final Cluster cluster;
    private final Transport links;
    private final CacheThreads threads;
    private final PollTimer timer;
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
    private volatile ShardView view;
    private List<ClusterMember> members = List.of();
    private boolean reviewing;
    private long reviewStarted;
    private long term;
    private long leadsSince;

    /** At the last poll. A pause of the process since then is no loss of the leader. */
    private boolean hasLeader;

    /** Then no other node can reassign its shards, even while there is no leader. */
    private boolean onlyMember;

    private long leaderSeen;
    private long lastContact;
    private long lastRequests;

    /** Of a shard, as read on its thread. */
    private record State(Holding holding, boolean inSync, Optional<CacheCluster.Health> problem) {
        static State of(ShardRole shard) {
            return new State(shard.holding(), shard.isInSync(), shard.problem());
        }
    }

    /** @param report empty if the node does not take part */
    private record LastReport(long when, String region, Optional<Report> report) {}

    ShardController(
            CacheCluster.Surroundings node, CacheCluster.Layout layout, List<ShardRole> shards, PollTimer timer) {
        this.store = node.store();
        this.cluster = node.cluster();
        this.links = node.links();
        this.threads = node.threads();
        this.timer = timer;
        this.ticker = node.ports().ticker();
        this.ready = node.ready();
        this.layout = layout;
        this.region = layout.regions().areApart() ? layout.region() : "";
        this.place = layout.address().toString();
        this.shards = shards;
        this.persistent = shards.getFirst() instanceof PersistentRole;

        this.leaderSeen = ticker.nanos();
        this.lastContact = leaderSeen - UNPOLLED_MAX.toNanos();
        this.view = new ShardView(map(region), Map.of(), members, false, 1);
    }

    /** @param inUse is called when another node shows that the cache is in use */
    void start(Runnable inUse) {
        links.onDisconnect(timer::activate);
        cluster.onChange((_, _) -> timer.activate());
        links.serve(persistent ? PERSISTENT : SERVICE, (_, message) -> {
            inUse.run();
            return Tasks.supply(() -> respond(new ByteReader(message)), threads.control())
                    .thenCompose(response -> response);
        });
    }

    private CompletableFuture<byte[]> respond(ByteReader in) {
        lastContact = ticker.nanos();
        take("", ShardMap.read(in));
        takeRegions(in);
        timer.pollIfIdle();
        return states().thenApply(this::describe);
    }

    /** Completes on the control thread, after all shards have applied the current map. */
    private CompletableFuture<List<State>> states() {
        List<CompletableFuture<State>> states = IntStream.range(0, shards.size())
                .mapToObj(i -> threads.call(i, () -> State.of(shards.get(i))))
                .toList();
        return CompletableFuture.allOf(states.toArray(CompletableFuture<?>[]::new))
                .handleAsync(
                        (_, _) -> states.stream().map(CompletableFuture::join).toList(),
                        CacheThreads.direct(threads.control()));
    }

    /** For any thread. */
    ShardMap map() {
        return view.map();
    }

    /** For any thread. */
    ShardView view() {
        return view;
    }

    /** Blocks, so it is not for the cache's threads. */
    Holding[] holdings() {
        return states().join().stream().map(State::holding).toArray(Holding[]::new);
    }

    private ShardMap map(String of) {
        return maps.computeIfAbsent(of, _ -> ShardMap.empty(shards.size()));
    }

    /** A new list. For any thread. */
    List<NodeId> subscribersElsewhere() {
        return region.isEmpty() ? new ArrayList<>() : view.subscribersElsewhere(links.self());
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
        publish();
        timer.activate();
        IntStream.range(0, shards.size()).forEach(shard -> threads.run(shard, () -> assign(shard, view)));
    }

    private void publish() {
        boolean connected =
                hasLeader || onlyMember || ticker.since(leaderSeen).compareTo(LEADERLESS_MAX) < 0 || isRegionWhole();
        boolean stuck =
                reviewing && members.size() > 1 && ticker.since(reviewStarted).compareTo(STUCK_MAX) > 0;
        Map<String, ShardMap> otherRegions = new TreeMap<>(maps);
        otherRegions.remove(region);
        view = new ShardView(
                map(region),
                otherRegions,
                members,
                connected && !stuck,
                map(region).mostOnOneNode());
    }

    private void assign(int shard, ShardView now) {
        shards.get(shard).poll(now.map().shards().get(shard), now.connected(), now.ownersElsewhere(shard));
    }

    /** Called on the shard's thread after each {@link #poll}. */
    void tick(int shard) {
        ShardView now = view;
        ShardRole role = shards.get(shard);
        assign(shard, now);
        role.tick(now.members(), replicas());
        role.cache().settings().share(now.memoryShares());
        if (role.needsFrequentPolls()) {
            timer.activate();
        }
    }

    /** A region that is cut off as a whole continues: no outside node can reassign its shards. */
    private boolean isRegionWhole() {
        return !region.isEmpty()
                && cluster.members().stream()
                        .filter(member ->
                                map(region).places().containsKey(member.node().name()))
                        .allMatch(member -> member.isAlive() || member.liveness() == ClusterMember.Liveness.STOPPED);
    }

    /** Called several times a second. */
    void poll() {
        Replicator.Status group = store.group();
        members = cluster.members();
        if (hasLeader || group.leader().isPresent()) {
            leaderSeen = ticker.nanos();
        }
        hasLeader = group.leader().isPresent();
        onlyMember =
                group.members().size() == 1 && group.members().getFirst().node().equals(links.self());
        publish();
        boolean overdue =
                term == 0 ? ticker.since(lastContact).compareTo(PollTimer.OVERDUE) >= 0 : !requested.isEmpty();
        if (overdue || reviewing || !hasLeader || !members.stream().allMatch(ClusterMember::isAlive)) {
            timer.activate();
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
        review();
    }

    /** Updates the health, and on the leader the maps, from the state of this node's shards. */
    private void review() {
        if (!reviewing) {
            reviewing = true;
            reviewStarted = ticker.nanos();
            long version = map().version();
            CacheThreads.logFailure(
                    states().whenComplete((_, _) -> reviewing = false).thenAccept(states -> {
                        if (map().version() == version) {
                            review(states);
                        }
                    }));
        }
    }

    private void review(List<State> states) {
        health = states.stream()
                .flatMap(state -> state.problem.stream())
                .max(Comparator.comparing(CacheCluster.Health::state))
                .orElseGet(() -> assess(states));
        if (!health.equals(CacheCluster.Health.READY)) {
            timer.activate();
        }
        if (term > 0) {
            decide(new Report(place, states.stream().map(State::holding).toList()));
        }
    }

    CacheCluster.Health health() {
        return health;
    }

    long movableShards(NodeId node) {
        Set<NodeId> staying = cluster.nodes(member -> !member.draining());
        return Stream.of(map())
                .filter(map -> staying.stream().map(NodeId::name).anyMatch(map.places()::containsKey))
                .flatMapToInt(map -> IntStream.range(0, shards.size())
                        .filter(i -> map.shards().get(i).isOn(node.name())
                                || shards.get(i).needs(node)))
                .count();
    }

    private CacheCluster.Health assess(List<State> states) {
        if (!map().places().containsKey(links.self().name())) {
            return new CacheCluster.Health(ComponentStatus.State.STARTING, "joining the other nodes");
        }
        List<String> down = members.stream()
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
        return states.stream().allMatch(State::inSync)
                ? CacheCluster.Health.READY
                : new CacheCluster.Health(ComponentStatus.State.SYNCING, "copying keys");
    }

    private int replicas() {
        return shards.size() == 1 ? Integer.MAX_VALUE : layout.replicas();
    }

    private void lead(long newTerm) {
        boolean elected = newTerm != term;
        if (elected) {
            term = newTerm;
            leadsSince = ticker.nanos();
            received.clear();
            timer.activate();
        }
        if (elected || ticker.since(lastRequests).compareTo(PollTimer.IDLE_INTERVAL) >= 0) {
            lastRequests = ticker.nanos();
            others().forEach(this::request);
        }
    }

    private Set<NodeId> others() {
        return members.stream()
                .map(ClusterMember::node)
                .filter(node -> !node.equals(links.self()))
                .collect(Collectors.toSet());
    }

    private void request(NodeId node) {
        if (requested.add(node)) {

            links.call(node, persistent ? PERSISTENT : SERVICE, withRegions(writeShared()), TIMEOUT)
                    .whenComplete((response, failure) -> threads.control().execute(() -> {
                        requested.remove(node);
                        if (failure == null && term > 0) {
                            receive(node, new ByteReader(response));
                            review();
                        } else if (failure != null) {
                            timer.activate();
                        }
                    }));
        }
    }

    private void decide(Report own) {
        Set<String> regions = new TreeSet<>(maps.keySet());
        received.values().stream().filter(each -> each.report.isPresent()).forEach(each -> regions.add(each.region));
        regions.forEach(of -> decide(of, own));
    }

    private void decide(String of, Report own) {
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
            alive.put(links.self().name(), own);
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

    private byte[] describe(List<State> states) {
        ByteWriter out = writeShared();
        out.bool(ready.getAsBoolean()).text(place).varint(shards.size());
        for (State state : states) {
            Holding has = state.holding;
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

package meridian.cache.cluster;

import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.ByteReader;
import meridian.base.NodeId;
import meridian.cache.durable.DurableKeys;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.CommandTable;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Revocation;
import meridian.cache.engine.Slot;
import meridian.cache.engine.Topology;
import meridian.cache.engine.Topology.Part;
import meridian.cache.persistence.PersistentCache;
import meridian.cache.persistence.SnapshotFile;
import meridian.cache.region.RegionSync;
import meridian.cache.region.Regions;
import meridian.cluster.Rpc;
import meridian.component.BackupSource;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.ResourceImpact;
import meridian.net.GroupTransport;
import meridian.net.Transport;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** The cache's shards and their primaries. Shared by all of the cache's threads. */
public final class CacheCluster {
    private static final Duration USE_CHECK_TIMEOUT = Duration.ofSeconds(1);

    private final CacheThreads threads;
    private final PollTimer timer;
    private final Around around;
    private final List<Cache> caches;
    private final @Nullable Shards cluster;
    private final CompletableFuture<Void> firstUse = new CompletableFuture<>();

    /** The last poll of each shard. Used by the control thread. */
    private final Map<Integer, CompletableFuture<Void>> polls = new HashMap<>();

    private long commandsAtLastPoll;
    private volatile boolean checkingUse;
    private volatile List<ApplicationCache> applications = List.of();
    private volatile @Nullable CacheSelector selector;

    /**
     * Dependencies of all client handlers.
     *
     * @param commands for routing; a shard runs those of its own table
     * @param requestMax the maximum command size, in bytes
     */
    public record Around(CommandTable commands, AccessRules rules, int requestMax, ClientMemory clientMemory) {}

    /** How a node handles a command for keys whose primary is another node. */
    public enum Mode {
        /** It forwards the command. */
        PLAIN,
        /** It replies {@code MOVED}. */
        CLUSTER
    }

    private record Shards(
            Mode mode,
            ShardAgent agent,
            Broadcast broadcast,
            ForwardingProxy relay,
            List<ShardRole> shards,
            Runnable save,
            Optional<DurableKeys> durable,
            CacheImpact impact,
            Optional<BackupSource> backup) {}

    private CacheCluster(
            CacheThreads threads, PollTimer timer, Around around, List<Cache> caches, @Nullable Shards cluster) {
        this.threads = threads;
        this.timer = timer;
        this.around = around;
        this.caches = caches;
        this.cluster = cluster;
        firstUse.thenRunAsync(() -> timer.start(this::poll), threads.control());
    }

    /** All shards are local. */
    public static CacheCluster alone(CacheThreads threads, Around around, List<Cache> caches) {
        for (int i = 0; i < caches.size(); i++) {
            caches.get(i).know(new Topology.Alone(i, caches.size()));
        }
        return new CacheCluster(threads, new PollTimer(threads.control()), around, caches, null);
    }

    /**
     * The cache's dependencies on its node.
     *
     * @param ready whether users and roles are known; no client is served before
     */
    public record Surroundings(
            NodeContext context, Path folder, CacheThreads threads, BooleanSupplier ready, CacheScope scope) {
        Transport links() {
            return scope.suffix().isEmpty() ? context.links() : new GroupTransport(context.links(), scope.suffix());
        }
    }

    /**
     * Placement settings.
     *
     * @param address this node's client address
     * @param region this node's region
     * @param replicas replicas per shard; a single shard is on all nodes
     * @param durable prefixes of the keys that are kept in the store
     * @param warmStart the maximum age of a snapshot; zero for none
     */
    public record Layout(
            Address address,
            String region,
            Mode mode,
            int replicas,
            Regions regions,
            List<String> durable,
            Duration warmStart) {
        /** These features have work to do without clients, or need the primaries chosen before a region is cut off. */
        private boolean startsAtOnce() {
            return regions.areApart() || !durable.isEmpty() || warmStart.isPositive();
        }
    }

    /**
     * Replication lag of this node's shards.
     *
     * @param writes that no replica has confirmed
     * @param keys that another region has not confirmed
     * @param forgotten deletions that may never reach another region
     */
    public record Lag(long writes, long keys, long forgotten) {
        private Lag plus(Lag other) {
            return new Lag(writes + other.writes, keys + other.keys, forgotten + other.forgotten);
        }
    }

    /** @param caches one for each shard */
    public static CacheCluster over(
            Around around, List<Cache> caches, Layout layout, Surroundings node, Optional<PersistentCache> persistent) {
        CacheThreads threads = node.threads();
        PollTimer timer = new PollTimer(threads.control());
        ForwardingProxy relay = new ForwardingProxy(node.links(), threads, caches, around);
        Roles roles = persistent
                .map(each -> persistentRoles(each, node, relay))
                .orElseGet(() -> inMemoryRoles(caches, layout, node, relay));
        List<ShardRole> shards = roles.shards;
        ShardAgent agent = new ShardAgent(node, layout, shards, timer);
        Broadcast broadcast = new Broadcast(node.links(), threads.of(0), agent, shards.getFirst());
        Map<EventLoop, DurableKeys> durable = new HashMap<>();
        for (int i = 0; i < caches.size(); i++) {
            int shard = i;
            caches.get(i).know(new Known(agent, node.links().self().name(), i));
            caches.get(i).broadcast((channel, text) -> broadcast.publish(shard, channel, text));
            if (!layout.durable().isEmpty()) {
                DurableKeys keys = durable.computeIfAbsent(
                        threads.of(i),
                        loop -> new DurableKeys(
                                layout.durable(),
                                node.context().state(),
                                caches.get(shard).commands(),
                                around.rules(),
                                node.context().environment(),
                                loop,
                                node.context().diskAlarm()::refusal));
                caches.get(i).delegate(keys);
            }
        }
        broadcast.start();
        relay.start(shard -> shards.get(shard).isOwn());
        CacheCluster cacheCluster = new CacheCluster(
                threads,
                timer,
                around,
                caches,
                new Shards(
                        layout.mode(),
                        agent,
                        broadcast,
                        relay,
                        shards,
                        roles.save,
                        Optional.ofNullable(durable.get(threads.of(0))),
                        new CacheImpact(agent, layout, persistent),
                        persistent.map(each ->
                                each.backupSource(shard -> shards.get(shard).primary()))));
        agent.start(cacheCluster::use);
        cacheCluster.firstUse.thenRun(new ShardController(node.context(), node.scope(), layout, agent)::start);
        if (layout.startsAtOnce() || caches.size() > 1 || persistent.isPresent()) {
            cacheCluster.use();
        }
        cacheCluster.startIfUsedElsewhere(node);
        return cacheCluster;
    }

    /** The leader's next poll would start the cache too, but until then this node would count as ready without a copy of the keys. */
    private void startIfUsedElsewhere(Surroundings node) {
        checkingUse = true;
        CacheThreads.logFailure(node.context()
                .cluster()
                .rpc(Rpc.Spec.of("cache-in-use" + node.scope().suffix(), Boolean.class, Boolean.class), _ -> isInUse())
                .callAll(true, USE_CHECK_TIMEOUT)
                .thenAccept(responses -> {
                    if (responses.containsValue(true)) {
                        use();
                    }
                    checkingUse = false;
                }));
    }

    private record Roles(List<ShardRole> shards, Runnable save) {}

    private static Roles persistentRoles(PersistentCache cache, Surroundings node, ForwardingProxy relay) {
        return new Roles(
                IntStream.range(0, cache.shards().size())
                        .<ShardRole>mapToObj(i -> new PersistentRole(
                                i, cache.shards().get(i), node.links().self(), relay))
                        .toList(),
                cache::close);
    }

    private static Roles inMemoryRoles(List<Cache> caches, Layout layout, Surroundings node, ForwardingProxy relay) {
        List<LocalShard> shards = new ArrayList<>();
        for (int i = 0; i < caches.size(); i++) {
            shards.add(new LocalShard(
                    i, caches.get(i), layout, node.links(), node.threads().of(i), relay));
        }
        List<SnapshotFile> snapshots = restore(shards, layout.warmStart(), node);
        node.links().serve(RegionSync.SERVICE, (from, message) -> {
            ByteReader in = new ByteReader(message);
            int shard = in.number();
            return Tasks.supply(
                    () -> shards.get(shard).receive(from, in), node.threads().of(shard));
        });
        ReplicationReceiver.serve(
                node.links(),
                node.threads(),
                shards.stream().map(LocalShard::follower).toList());
        return new Roles(
                List.copyOf(shards),
                () -> IntStream.range(0, snapshots.size())
                        .filter(i -> shards.get(i).isWorthSaving())
                        .forEach(i -> snapshots.get(i).save(caches.get(i))));
    }

    /** The cache runs no timer and has no primary until a client connects to any node. */
    public void use() {
        firstUse.complete(null);
    }

    public boolean isInUse() {
        return firstUse.isDone();
    }

    /** Returns whether the cache is in use neither here nor on the nodes that responded when this one started. */
    public boolean isIdle() {
        return !checkingUse && !isInUse();
    }

    /** Ends the longer poll interval of an idle cache. */
    public void pollSoon() {
        timer.activate();
    }

    /** Returns the snapshot files of the shards; none without a warm start. */
    private static List<SnapshotFile> restore(List<LocalShard> shards, Duration ageMax, Surroundings node) {
        List<SnapshotFile> files = new ArrayList<>();
        for (int i = 0; i < shards.size() && ageMax.isPositive(); i++) {
            LocalShard shard = shards.get(i);
            files.add(new SnapshotFile(
                    node.context().environment().disk(),
                    node.context().encryption(),
                    node.folder().resolve("shard-" + i + "-of-" + shards.size())));
            // With the lowest term, so that any node that kept running wins. Among snapshots the newest wins.
            files.getLast()
                    .load(shard.cache(), ageMax)
                    .ifPresent(written -> shard.follower().inherit(1, written));
        }
        node.context().environment().disk().delete(node.folder());
        return files;
    }

    /** Completes the files. Called after the cache's threads have stopped. */
    public void save() {
        if (cluster != null) {
            cluster.save.run();
        }
    }

    /** Blocks. */
    public List<ResourceImpact> regionImpact() {
        return cluster == null || !isInUse() ? List.of() : cluster.impact.survey();
    }

    /** Only a persistent cache is backed up. */
    public Optional<BackupSource> backupSource() {
        return cluster == null ? Optional.empty() : cluster.backup;
    }

    /** For any thread. */
    public Lag lag() {
        List<ShardRole> shards = cluster == null ? List.of() : cluster.shards;
        return shards.stream().map(ShardRole::lag).reduce(new Lag(0, 0, 0), Lag::plus);
    }

    /** The topology as reported to clients. */
    private record Known(ShardAgent agent, String self, int shard) implements Topology {
        @Override
        public int shards() {
            return agent.map().shards().size();
        }

        @Override
        public List<Part> parts() {
            ShardMap map = agent.map();
            return IntStream.range(0, shards())
                    .filter(i -> map.places().containsKey(map.shards().get(i).owner()))
                    .mapToObj(i -> new Part(
                            Slot.first(i, shards()),
                            Slot.first(i + 1, shards()) - 1,
                            place(map, map.shards().get(i).owner()),
                            map.shards().get(i).replicas().stream()
                                    .filter(map.places()::containsKey)
                                    .map(node -> place(map, node))
                                    .toList()))
                    .toList();
        }

        private static Place place(ShardMap map, String node) {
            Address address = Address.parse(String.valueOf(map.places().get(node)));
            return new Place(node, address.host(), address.port());
        }
    }

    private void poll() {
        long commands =
                caches.stream().mapToLong(cache -> cache.counts().commands()).sum();
        if (cluster == null || commands != commandsAtLastPoll) {
            commandsAtLastPoll = commands;
            timer.activate();
        }
        if (around.rules().pollChange()) {
            IntStream.range(0, caches.size())
                    .forEach(shard -> threads.run(shard, () -> Revocation.apply(caches.get(shard))));
        }
        if (cluster != null) {
            cluster.agent.poll();
        }
        // A shard is skipped until its thread has run the previous poll.
        for (int i = 0; i < caches.size(); i++) {
            polls.compute(
                    i,
                    (shard, last) -> last == null || last.isDone() ? threads.run(shard, () -> pollShard(shard)) : last);
        }
    }

    private void pollShard(int shard) {
        Cache cache = caches.get(shard);
        if (cluster == null) {
            cache.settings().share(caches.size());
            cache.expireSome();
        } else {
            cluster.agent.tick(shard);
            cluster.durable.filter(_ -> shard == 0 && isHere(0)).ifPresent(DurableKeys::removeExpired);
        }
    }

    /** For any thread. */
    public Health health() {
        return cluster == null ? Health.READY : cluster.agent.health();
    }

    /** See {@link ShardRole#mayHaveLostWrites}. */
    public boolean mayHaveLostWrites() {
        return cluster != null && cluster.shards.stream().anyMatch(ShardRole::mayHaveLostWrites);
    }

    /** How many shards have their primary or a replica on a node, and could be elsewhere. For any thread. */
    public long movableShards(NodeId node) {
        return cluster == null ? 0 : cluster.agent.movableShards(node);
    }

    /** @param reason empty if it is ready */
    public record Health(ComponentStatus.State state, String reason) {
        static final Health READY = new Health(ComponentStatus.State.READY, "");
    }

    /** The primary of a shard, if it has one now. */
    public Optional<NodeId> primary(int shard) {
        return cluster == null ? Optional.empty() : cluster.shards.get(shard).primary();
    }

    private boolean isHere(int shard) {
        return cluster == null || cluster.shards.get(shard).isOwn();
    }

    boolean redirects() {
        return cluster != null && cluster.mode == Mode.CLUSTER;
    }

    /** The client address of a slot's primary, if that is another node and serves it now. */
    Optional<String> elsewhere(int slot) {
        int shard = Slot.shard(slot, caches.size());
        if (cluster == null || isHere(shard)) {
            return Optional.empty();
        }
        ShardMap map = cluster.agent.map();
        return primary(shard)
                .map(NodeId::name)
                .filter(map.places()::containsKey)
                .map(node -> Known.place(map, node))
                .map(place -> place.host() + ":" + place.port());
    }

    /** The shards that this node is the primary of. */
    public long owned() {
        return IntStream.range(0, caches.size()).filter(this::isHere).count();
    }

    public List<Cache> caches() {
        return caches;
    }

    /** Returns its shards, and those of the applications' caches. */
    public List<Cache> allCaches() {
        List<ApplicationCache> others = new ArrayList<>(applications);
        if (selector != null) {
            others.addAll(selector.caches());
        }
        return Stream.concat(caches.stream(), others.stream().flatMap(each -> each.cluster().caches.stream()))
                .distinct()
                .toList();
    }

    public Around around() {
        return around;
    }

    /** Routes the keys of these applications to their own caches from now on. Clients have to reconnect for that. */
    public void setApplications(List<ApplicationCache> next) {
        Shards own = Objects.requireNonNull(cluster);
        applications = next;
        IntStream.range(0, caches.size())
                .forEach(shard -> threads.run(shard, () -> {
                    caches.get(shard)
                            .clients()
                            .forEach(client -> client.outlet().close());
                    own.relay.closeAll(shard);
                }));
    }

    /** Sets whether the subscribers of this cache get what is published in that of an application. */
    public void shareChannelsWith(CacheCluster application, boolean shares) {
        Broadcast broadcast = Objects.requireNonNull(cluster).broadcast;
        threads.run(
                0,
                () -> application.caches.getFirst().broadcast((channel, text) -> {
                    if (shares) {
                        broadcast.publish(caches.size(), channel, text);
                    }
                }));
    }

    public void setEviction(Eviction eviction) {
        IntStream.range(0, caches.size())
                .forEach(shard ->
                        threads.run(shard, () -> caches.get(shard).settings().setEviction(eviction)));
    }

    /** From now on its clients may get a private cache instead of this one. */
    public void selectWith(CacheSelector next) {
        selector = next;
    }

    /** The node itself gets none, so that it can reach the keys that it has to move. */
    List<ApplicationCache> applicationsFor(Caller caller) {
        return caller instanceof Caller.Node ? List.of() : applications;
    }

    /** Returns whether the shard map has a shard on the node. Any thread may call it. */
    public boolean isOn(NodeId node) {
        return cluster != null && cluster.agent.map().shards().stream().anyMatch(shard -> shard.isOn(node.name()));
    }

    /** Empty while the client cannot be served. */
    public Optional<ClientHandler> open(Session.Line client, Caller caller) {
        CacheSelector known = selector;
        if (known == null || caller instanceof Caller.Node) {
            return openHere(client, caller);
        }
        // A client that closes its output after its commands gets replies only if it is not read before there is a
        // primary.
        boolean canServe = around.rules().isReady()
                && (needsRouter() || isHere(0) || primary(0).isPresent());
        return canServe ? Optional.of(known.open(client, caller)) : Optional.empty();
    }

    /** Connects a client to this cache, whatever its login. Returns nothing while the client cannot be served. */
    Optional<ClientHandler> openHere(Session.Line client, Caller caller) {
        if (!around.rules().isReady()) {
            return Optional.empty();
        }
        return needsRouter() ? Optional.of(new Router(this, client, caller)) : open(0, client, caller);
    }

    private boolean needsRouter() {
        return caches.size() > 1 || redirects() || !applications.isEmpty();
    }

    Optional<ClientHandler> open(int shard, Session.Line client, Caller caller) {
        if (!threads.of(shard).inEventLoop()) {
            return isHere(shard) || primary(shard).isPresent()
                    ? Optional.of(new ThreadBridge(
                            client,
                            threads.current(),
                            threads.of(shard),
                            around.clientMemory(),
                            line -> open(shard, line, caller)))
                    : Optional.empty();
        }
        if (isHere(shard)) {
            return Optional.of(new Session(caches.get(shard), client, around, caller));
        }
        return primary(shard)
                .flatMap(node ->
                        Optional.ofNullable(cluster).map(there -> there.relay.pass(node, shard, client, caller)));
    }
}

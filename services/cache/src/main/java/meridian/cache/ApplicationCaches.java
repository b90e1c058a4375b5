package meridian.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.api.Releases;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.cache.cluster.ApplicationCache;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.CacheMemory;
import meridian.cache.cluster.CacheSelector;
import meridian.cache.engine.Cache;
import meridian.cache.persistence.PersistentCache;
import meridian.cluster.Job;
import meridian.cluster.JsonRow;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.cluster.Rpc;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.server.Refusal;

/**
 * Gives an application a cache of its own, with one shard on all nodes of its regions, for either or both of two reasons.
 *
 * <ul>
 *   <li>It has a <b>residency</b>. The shared cache then routes the keys with its prefix there, for all clients, and the other
 *       regions erase them from their files. It keeps that cache until it is deleted.
 *   <li>It declares a <b>private cache</b>. The connections of its user then go there, with all their keys and channels,
 *       and those of other users do not.
 * </ul>
 *
 * <p>In both cases the leader first moves the keys with its prefix out of the shared cache.
 */
final class ApplicationCaches implements AutoCloseable {
    /** Followed by an application whose keys have been moved. The value is its residency, for the time after its deletion. */
    private static final String MOVED = "applications/moved/";

    /** Followed by an application and a node that has erased its keys from the shared cache. */
    private static final String ERASED = "applications/erased/";

    /** Followed by an application with a private cache. */
    private static final String PRIVATE = "applications/private/";

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final NodeContext node;
    private final CacheConfig config;
    private final CacheMemory memory;
    private final Instance shared;
    private final Factory factory;
    private final CacheSelector selector;
    private final Rpc<Boolean, Boolean> disconnect;
    private final Map<String, Instance> instances = new ConcurrentSkipListMap<>();
    private final List<Runnable> unwatch;

    /** The deleted caches whose files have been rewritten. Only the job {@code erase-keys} uses it. */
    private final Set<String> erasedFiles = new HashSet<>();

    private volatile Map<String, Residency> moved = Map.of();
    private volatile Map<String, Residency> residencies = Map.of();
    private volatile Map<String, PrivateCacheKind.Spec> specs = Map.of();

    /** All applications that have a cache, for either reason. */
    private volatile Map<String, Residency> wanted = Map.of();

    /** The applications in whose regions no node is reachable. */
    private volatile Set<String> down = Set.of();

    /** The parts of one cache on this node. */
    record Instance(CacheCluster cluster, CacheAccess access, LocalClient client, Optional<PersistentCache> files) {}

    interface Factory {
        Instance create(String application, Supplier<Residency> residency);
    }

    ApplicationCaches(NodeContext node, CacheConfig config, CacheMemory memory, Instance shared, Factory factory) {
        this.node = node;
        this.config = config;
        this.memory = memory;
        this.shared = shared;
        this.factory = factory;
        this.selector = new CacheSelector(
                shared.cluster,
                token -> node.access().userOf(token).map(Access.User::name).orElse(""));
        shared.cluster.selectWith(selector);
        shared.access.admitLogins(user -> !selector.hasPrivateCache(user));
        this.disconnect =
                node.cluster().rpc(Rpc.Spec.of("cache-disconnect", Boolean.class, Boolean.class), _ -> disconnect());
        node.residencies().onChange(this::refresh);
        refresh();
        Job move = node.jobs().onLeader("move-keys", INTERVAL, _ -> move());
        this.unwatch =
                List.of(node.state().watch(MOVED, this::refresh), node.state().watch(PRIVATE, () -> {
                    refresh();
                    move.trigger();
                }));
        node.residencies().onChange(move::trigger);
        node.cluster().onChange((_, _) -> findDown());
        node.jobs().every("erase-keys", INTERVAL, this::erase);
    }

    private static ResourceId id(String application) {
        return ResourceType.APPLICATION.id(application);
    }

    static String prefix(String application) {
        return application + ":";
    }

    /** See {@link meridian.cache.cluster.CacheScope#suffix}. */
    static String suffix(String application) {
        return "-" + application;
    }

    JsonRow<PrivateCacheKind.Spec> specRow(String application) {
        return new JsonRow<>(node.state(), PRIVATE + application, PrivateCacheKind.Spec.class);
    }

    /** Returns the residencies of the applications that have or have had one. */
    static Map<String, Residency> of(ResidencyTable table) {
        return table.entries().keySet().stream()
                .filter(id -> id.is(ResourceType.APPLICATION))
                .collect(Collectors.toMap(ResourceId::name, table::of));
    }

    private JsonRow<Residency> movedRow(String application) {
        return new JsonRow<>(node.state(), MOVED + application, Residency.class);
    }

    private JsonRow<Boolean> erasedRow(String application) {
        return new JsonRow<>(
                node.state(), ERASED + application + "/" + node.locality().id(), Boolean.class);
    }

    private synchronized void refresh() {
        Map<String, Residency> restricted = of(node.residencies().table());
        Map<String, PrivateCacheKind.Spec> declared = specRow("").below();
        moved = movedRow("").below();
        Map<String, Residency> all = new HashMap<>(restricted);
        // A private cache that has outlived its application keeps the residency that it had.
        declared.keySet().forEach(name -> all.putIfAbsent(name, moved.getOrDefault(name, Residency.ANYWHERE)));
        all.forEach(this::start);
        moved.forEach(this::start);
        wanted = all;
        boolean routesChange = !restricted.equals(residencies)
                || restricted.keySet().stream().anyMatch(name -> declared.containsKey(name) != specs.containsKey(name));
        if (routesChange) {
            residencies = restricted;
            findDown();
            route(declared.keySet());
        }
        if (routesChange || !declared.equals(specs)) {
            configure(declared);
        }
    }

    /** Keeps the keys with a residency out of the shared cache. Its clients are routed to them, unless their cache is private. */
    private void route(Set<String> privateOnes) {
        List<ApplicationCache> routed = new ArrayList<>();
        List<ApplicationCache> hidden = new ArrayList<>();
        for (String name : new TreeSet<>(residencies.keySet())) {
            (privateOnes.contains(name) ? hidden : routed).add(view(name));
        }
        shared.access.refuseKeys(key -> {
            if (routed.stream().anyMatch(each -> each.has(key))) {
                return Optional.of("ERR the key has a residency, so a script must declare it");
            }
            if (hidden.stream().anyMatch(each -> each.has(key))) {
                return Optional.of("ERR the key has a residency, and belongs to the private cache of its application");
            }
            return Optional.empty();
        });
        shared.cluster.setApplications(routed);
    }

    private ApplicationCache view(String name) {
        return new ApplicationCache(
                Bytes.utf8(prefix(name)),
                instance(name).cluster,
                () -> moved.containsKey(name),
                () -> down.contains(name),
                () -> node.residencies().strictRefusal(id(name)));
    }

    /** Makes the caches of these applications private, and no others. */
    private void configure(Map<String, PrivateCacheKind.Spec> declared) {
        Map<String, ApplicationCache> byUser = new HashMap<>();
        Map<String, Long> reserved = new HashMap<>();
        instances.forEach((name, instance) -> {
            PrivateCacheKind.Spec spec = declared.get(name);
            String user = Releases.ACCOUNT_PREFIX + name;
            instance.access.setOwner(spec == null ? null : user);
            instance.access.admitLogins(user::equals);
            shared.cluster.shareChannelsWith(instance.cluster, spec == null);
            if (!Objects.equals(spec, specs.get(name))) {
                instance.cluster.setEviction(spec == null ? config.eviction() : spec.evictionOr(config.eviction()));
            }
            if (spec != null) {
                byUser.put(user, view(name));
                reserved.put(suffix(name), spec.memoryBytes(config.memory()));
            }
        });
        specs = declared;
        memory.reserve(reserved);
        selector.set(byUser);
    }

    /** A deleted one's cache keeps its last residency. */
    private void start(String name, Residency first) {
        AtomicReference<Residency> last = new AtomicReference<>(first);
        instances.computeIfAbsent(
                name, _ -> factory.create(name, () -> last.updateAndGet(known -> wanted.getOrDefault(name, known))));
    }

    /** Returns when no client of this node is connected to a cache that is no longer its user's. */
    private boolean disconnect() {
        node.residencies().catchUp();
        refresh();
        List<Future<?>> tasks = selector.closeOutdated();
        return Poll.until(TIMEOUT, () -> tasks.stream().allMatch(Future::isDone));
    }

    /** Creates or changes a private cache. When it returns, all nodes that respond give it to the application's clients. */
    void declarePrivate(String name, PrivateCacheKind.Spec spec) {
        node.state().update(txn -> specRow(name).put(txn, spec));
        disconnect.callAll(true, TIMEOUT).join();
    }

    /** Deletes a private cache with all its keys. Its user returns to the shared cache. */
    void deletePrivate(String name) {
        node.state().update(specRow(name)::delete);
        disconnect.callAll(true, TIMEOUT).join();
        if (residencies.containsKey(name)) {
            flush(name);
        } else {
            // The leader empties it, and must not do so after it has been declared again.
            Refusal.unless(
                    Poll.until(TIMEOUT, () -> !moved.containsKey(name)),
                    Refusal.Code.UNKNOWN_OUTCOME,
                    "The cache is deleted, but its keys have not been erased yet.");
        }
    }

    private void flush(String name) {
        KeyMove.execute(instance(name).client, 0, Stream.of(List.of("FLUSHALL")));
    }

    PrivateCacheKind.Status statusOf(String name) {
        refresh();
        PrivateCacheKind.Spec spec = specs.get(name);
        if (spec == null) {
            throw new Refusal(Refusal.Code.NOT_FOUND, "The cache of \"" + name + "\" was deleted.");
        }
        List<Cache> shards = instance(name).cluster.caches();
        return new PrivateCacheKind.Status(
                moved.containsKey(name),
                CacheMetrics.keys(shards),
                shards.getFirst().usedBytes(),
                spec.memoryBytes(config.memory()));
    }

    /** Returns the client of an application's private cache, in which only its user and root may use all keys. */
    LocalClient privateClient(String name) {
        Refusal.unless(
                specs.containsKey(name), Refusal.Code.NOT_FOUND, "Application \"" + name + "\" has no private cache.");
        Refusal.unless(moved.containsKey(name), Refusal.Code.UNAVAILABLE, "The application's keys are being moved.");
        Optional<String> refusal = node.residencies().strictRefusal(id(name));
        Refusal.unless(refusal.isEmpty(), Refusal.Code.REFUSED, refusal.orElse(""));
        return new LocalClient(instance(name).cluster, shared.client.loop());
    }

    /** Returns the client with which other components reach a key: that of a private cache, for a key with its application's prefix. */
    LocalClient clientOf(String key) {
        String application = key.substring(0, Math.max(0, key.indexOf(':')));
        return specs.containsKey(application) ? privateClient(application) : sharedClient();
    }

    LocalClient sharedClient() {
        return new LocalClient(shared.cluster, shared.client.loop());
    }

    /** Returns the clients of the shared cache and of all private ones. */
    List<LocalClient> allClients() {
        return Stream.concat(Stream.of(sharedClient()), specs.keySet().stream().map(this::privateClient))
                .toList();
    }

    private void findDown() {
        down = residencies.entrySet().stream()
                .filter(each -> node.cluster()
                        .nodes(member -> member.isAlive() && each.getValue().allows(member.site()))
                        .isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private Instance instance(String name) {
        return Objects.requireNonNull(instances.get(name));
    }

    private void move() {
        if (moved.equals(wanted) || node.restore().isPending()) {
            return;
        }
        node.residencies().catchUp();
        refresh();
        Map<String, Residency> next = wanted;
        if (!moved.keySet().containsAll(specs.keySet())) {
            // An application's clients must not write to the shared cache once their keys have left it.
            disconnect.callAll(true, TIMEOUT).join();
        }
        List<Refusal> failures = new ArrayList<>();
        next.forEach((name, residency) -> {
            try {
                if (!moved.containsKey(name)) {
                    new KeyMove(shared.client, prefix(name)).run(Optional.of(instance(name).client));
                }
                node.state().update(txn -> movedRow(name).put(txn, residency));
            } catch (Refusal e) {
                failures.add(e);
            }
        });
        moved.keySet().stream().filter(name -> !next.containsKey(name)).forEach(name -> {
            flush(name);
            node.state().update(txn -> {
                movedRow(name).delete(txn);
                txn.delete(KeyRange.prefix(Bytes.utf8(ERASED + name + "/")));
            });
        });
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    /** Returns whether the shared cache may still have keys that belong into the cache of an application. */
    boolean isMoving() {
        return !moved.keySet().containsAll(wanted.keySet());
    }

    /** Rewrites the files of the caches that were deleted, once each. Nothing else would, since they get no more writes. */
    private void eraseDeleted() {
        instances.forEach((name, instance) -> {
            if (wanted.containsKey(name) || moved.containsKey(name)) {
                erasedFiles.remove(name);
            } else if (!erasedFiles.contains(name)
                    && CacheMetrics.keys(instance.cluster.caches()) == 0
                    && instance.files.map(PersistentCache::erase).orElse(true)) {
                erasedFiles.add(name);
            }
        });
    }

    private void erase() {
        eraseDeleted();
        NodeId self = node.links().self();
        for (String name : moved.keySet()) {
            if (node.residencies().allowsHere(id(name)) || node.restore().isPending()) {
                continue;
            }
            if (erasedRow(name).get().isEmpty()) {
                // With a cache in each region, the leader has seen only its own.
                new KeyMove(shared.client, prefix(name)).run(Optional.empty());
                if (shared.cluster.health().state() == ComponentStatus.State.READY
                        && shared.files.map(PersistentCache::erase).orElse(true)) {
                    node.state().update(txn -> erasedRow(name).put(txn, true));
                }
            }
            Instance own = instance(name);
            own.files
                    .filter(files ->
                            !own.cluster.isOn(self) && !files.voters(0).contains(self.name()) && files.hasCopy())
                    .ifPresent(PersistentCache::erase);
        }
    }

    /** See {@link RunningComponent#storedResources}. */
    List<ResourceId> stored() {
        return residencies.keySet().stream()
                .filter(name -> erasedRow(name).get().isEmpty()
                        || instance(name).cluster.isOn(node.links().self())
                        || instance(name).files.filter(PersistentCache::hasCopy).isPresent())
                .map(ApplicationCaches::id)
                .toList();
    }

    /** Returns the caches of the applications that exist, by their names. */
    Map<String, CacheCluster> clusters() {
        Map<String, CacheCluster> clusters = new TreeMap<>();
        wanted.keySet().forEach(name -> clusters.put(name, instance(name).cluster));
        return clusters;
    }

    /** Adds the state of the applications' caches to that of the shared one. */
    ComponentStatus describe(ComponentStatus ofShared) {
        if (!down.isEmpty()) {
            return ofShared.with(Problem.critical(
                    "The cache keys of " + Formats.count(down.size(), "application") + " are unavailable",
                    "No node in the regions of the residency is reachable."));
        }
        return clusters().values().stream()
                .filter(CacheCluster::isInUse)
                .map(CacheCluster::health)
                .filter(health -> ofShared.state() == ComponentStatus.State.READY
                        && health.state() != ComponentStatus.State.READY)
                .max(Comparator.comparing(CacheCluster.Health::state))
                .map(health -> new ComponentStatus(
                        health.state(),
                        "in the cache of an application: " + health.reason(),
                        ofShared.problems(),
                        ofShared.details()))
                .orElse(ofShared);
    }

    /** It must be called after the cache's threads have stopped. */
    @Override
    public void close() {
        unwatch.forEach(Runnable::run);
        instances.values().forEach(each -> each.cluster.save());
    }
}

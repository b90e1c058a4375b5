package meridian.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cache.cluster.ApplicationCache;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.persistence.PersistentCache;
import meridian.cluster.JsonRow;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.server.Refusal;

/**
 * Gives each application with a residency a cache of its own for its keys, with one shard on all nodes of its regions. The leader
 * moves existing keys there, and then the other regions erase them from their files. An application keeps its cache until it is deleted.
 */
final class ApplicationCaches implements AutoCloseable {
    /** Followed by an application whose keys have been moved. The value is its residency, for the time after its deletion. */
    private static final String MOVED = "applications/moved/";

    /** Followed by an application and a node that has erased its keys from the shared cache. */
    private static final String ERASED = "applications/erased/";

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final NodeContext node;
    private final Instance shared;
    private final Factory factory;
    private final Map<String, Instance> instances = new ConcurrentSkipListMap<>();
    private final Runnable unwatch;
    private volatile Map<String, Residency> moved = Map.of();
    private volatile Map<String, Residency> routed = Map.of();

    /** The applications in whose regions no node is reachable. */
    private volatile Set<String> down = Set.of();

    /** The parts of one cache on this node. */
    record Instance(CacheCluster cluster, CacheAccess access, LocalClient client, Optional<PersistentCache> files) {}

    interface Factory {
        Instance create(String application, Supplier<Residency> residency);
    }

    ApplicationCaches(NodeContext node, Instance shared, Factory factory) {
        this.node = node;
        this.shared = shared;
        this.factory = factory;
        node.residencies().onChange(this::refresh);
        refresh();
        this.unwatch = node.state().watch(MOVED, this::refresh);
        node.residencies().onChange(node.jobs().onLeader("move-keys", INTERVAL, _ -> move())::trigger);
        node.cluster().onChange((_, _) -> findDown());
        node.jobs().every("erase-keys", INTERVAL, this::erase);
    }

    private static ResourceId id(String application) {
        return ResourceType.APPLICATION.id(application);
    }

    static String prefix(String application) {
        return application + ":";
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
        Map<String, Residency> next = of(node.residencies().table());
        moved = movedRow("").below();
        next.forEach(this::start);
        moved.forEach(this::start);
        if (!next.equals(routed)) {
            routed = next;
            findDown();
            List<ApplicationCache> caches = next.keySet().stream()
                    .sorted()
                    .map(name -> new ApplicationCache(
                            Bytes.utf8(prefix(name)),
                            instance(name).cluster,
                            () -> moved.containsKey(name),
                            () -> down.contains(name),
                            () -> node.residencies().strictRefusal(id(name))))
                    .toList();
            shared.access.refuseKeys(key -> Optional.of("ERR the key has a residency, so a script must declare it")
                    .filter(_ -> caches.stream().anyMatch(each -> each.has(key))));
            shared.cluster.setApplications(caches);
        }
    }

    /** A deleted one's cache keeps its last residency. */
    private void start(String name, Residency first) {
        AtomicReference<Residency> last = new AtomicReference<>(first);
        instances.computeIfAbsent(
                name, _ -> factory.create(name, () -> last.updateAndGet(known -> routed.getOrDefault(name, known))));
    }

    private void findDown() {
        down = routed.entrySet().stream()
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
        if (moved.equals(routed) || node.restore().isPending()) {
            return;
        }
        node.residencies().catchUp();
        refresh();
        Map<String, Residency> wanted = routed;
        List<Refusal> failures = new ArrayList<>();
        wanted.forEach((name, residency) -> {
            try {
                if (!moved.containsKey(name)) {
                    new KeyMove(shared.client, prefix(name)).run(Optional.of(instance(name).client));
                }
                node.state().update(txn -> movedRow(name).put(txn, residency));
            } catch (Refusal e) {
                failures.add(e);
            }
        });
        moved.keySet().stream().filter(name -> !wanted.containsKey(name)).forEach(name -> {
            KeyMove.execute(instance(name).client, 0, Stream.of(List.of("FLUSHALL")));
            node.state().update(txn -> {
                movedRow(name).delete(txn);
                txn.delete(KeyRange.prefix(Bytes.utf8(ERASED + name + "/")));
            });
        });
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    /** Returns whether the shared cache may still have keys of an application with a residency. */
    boolean isMoving() {
        return !moved.keySet().containsAll(routed.keySet());
    }

    private void erase() {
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
        return routed.keySet().stream()
                .filter(name -> erasedRow(name).get().isEmpty()
                        || instance(name).cluster.isOn(node.links().self())
                        || instance(name).files.filter(PersistentCache::hasCopy).isPresent())
                .map(ApplicationCaches::id)
                .toList();
    }

    /** Returns the caches of the applications that exist, by their names. */
    Map<String, CacheCluster> clusters() {
        Map<String, CacheCluster> clusters = new TreeMap<>();
        routed.keySet().forEach(name -> clusters.put(name, instance(name).cluster));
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
        unwatch.run();
        instances.values().forEach(each -> each.cluster.save());
    }
}

package meridian.postgres;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.component.NodeContext;
import meridian.postgres.catalog.Catalog;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.catalog.Retained;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Report;
import meridian.postgres.proxy.Backends;
import meridian.postgres.proxy.Pools;
import meridian.postgres.proxy.Router;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.Installation;
import meridian.postgres.server.PostgresException;
import meridian.server.Tasks;

/** Starts and stops the replicas that the catalog places on this node. */
final class Instances implements AutoCloseable {
    private final NodeContext node;
    private final PostgresConfig config;
    private final Catalog catalog;
    private final Backends backends;
    private final Pools pools;
    private final Router router;
    private final Peers peers;
    private final Upgrades upgrades;
    private final Map<String, Instance> running = new ConcurrentHashMap<>();

    /** Why an instance could not be created, by the database's id. */
    private final Map<String, String> errors = new ConcurrentHashMap<>();

    Instances(NodeContext node, PostgresConfig config) {
        this.node = node;
        this.config = config;
        this.catalog = new Catalog(node.state());
        this.pools = new Pools(node, config, catalog);
        this.backends = new Backends(
                node,
                request -> request.purpose() == Backends.Purpose.POOL
                        ? pools.backend(request.database())
                        : require(request.database()).admission().admit(request));
        this.router = new Router(node, catalog, backends);
        this.peers = new Peers(node.cluster(), this);
        this.upgrades = new Upgrades(node.cluster(), this);
    }

    NodeContext node() {
        return node;
    }

    PostgresConfig config() {
        return config;
    }

    Catalog catalog() {
        return catalog;
    }

    Backends backends() {
        return backends;
    }

    Pools pools() {
        return pools;
    }

    Router router() {
        return router;
    }

    Peers peers() {
        return peers;
    }

    Upgrades upgrades() {
        return upgrades;
    }

    /** Returns the logical slots of this node's primaries that no client uses, and that keep much WAL or have lost it. */
    List<SqlApi.Slot> deadSlots() {
        List<SqlApi.Slot> slots = new ArrayList<>();
        for (Instance instance : running.values()) {
            if (instance.primary().isPresent()
                    && !instance.status().report().slots().isEmpty()) {
                slots.addAll(Slots.dead(instance.data()));
            }
        }
        return slots;
    }

    List<Installation> installations() {
        return config.enabled()
                ? Installation.find(config.binaries(), node.environment().disk())
                : List.of();
    }

    Instance require(String id) {
        return Optional.ofNullable(running.get(id))
                .orElseThrow(() -> new PostgresException(node.links().self() + " runs no replica"));
    }

    Map<String, InstanceStatus> statuses() {
        Map<String, InstanceStatus> all = new TreeMap<>();
        errors.forEach((id, error) -> all.put(
                id,
                new InstanceStatus(
                        new Report(null, 0, Report.Role.STARTING, Position.UNKNOWN),
                        "failed",
                        error,
                        "",
                        0,
                        null,
                        0,
                        false,
                        null,
                        null)));
        running.forEach((id, instance) -> all.put(id, instance.status()));
        return all;
    }

    /** Returns whether a replica on this node was damaged, and was replaced a short time ago. */
    boolean anyRebuilt() {
        return running.values().stream().anyMatch(Instance::wasRebuilt);
    }

    void trigger() {
        running.values().forEach(Instance::trigger);
    }

    /** This node must have caught up with the store since it started: it may have been fenced in an epoch that it has not applied again. */
    void reconcile() {
        // In this order, since a database is upgraded from the files of a stopped one.
        List<Database> all = catalog.all();
        List<String> retained =
                catalog.retained().stream().map(each -> each.database().id()).toList();
        retained.forEach(this::stop);
        for (Database database : all) {
            if (retained.contains(database.id())) {
                continue;
            }
            if (!database.hosts().contains(node.links().self().name())) {
                remove(database.id());
            } else if (!running.containsKey(database.id())) {
                start(database);
            }
        }
        catalog.tombstones().keySet().forEach(this::remove);
    }

    private void start(Database database) {
        try {
            deleteScratch(database.id());
            running.put(database.id(), new Instance(this, database, open(database, folder(database.id()))));
            errors.remove(database.id());
        } catch (PostgresException | UncheckedIOException e) {
            errors.put(database.id(), String.valueOf(e.getMessage()));
        }
    }

    DataDirectory open(Database database, Path folder) {
        return new DataDirectory(
                folder,
                database.password(),
                installation(database.major()),
                config,
                node.environment(),
                node.sandboxes());
    }

    Installation installation(int major) {
        return installations().stream()
                .filter(each -> each.major() == major)
                .findFirst()
                .orElseThrow(() -> new PostgresException("PostgreSQL " + major + " is not installed"));
    }

    private void stop(String id) {
        errors.remove(id);
        upgrades.cancelCheck(id);
        Optional.ofNullable(running.remove(id)).ifPresent(Instance::close);
    }

    private void remove(String id) {
        stop(id);
        deleteScratch(id);
        DataDirectory.delete(folder(id), node.environment().disk());
    }

    private void deleteScratch(String id) {
        DataDirectory.delete(
                TrialRestores.folder(folder(id)), node.environment().disk());
        DataDirectory.delete(Upgrades.scratch(folder(id)), node.environment().disk());
    }

    Path folder(String id) {
        return node.folder().resolve("postgres").resolve(id);
    }

    @Override
    public void close() {
        pools.close();
        running.keySet().forEach(upgrades::cancelCheck);
        try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Tasks.virtualThreads("postgres-stop"))) {
            running.values().forEach(instance -> threads.execute(instance::close));
        }
    }

    Residency residencyOf(String database) {
        return node.residencies().of(DatabaseKind.KIND.id(database));
    }

    /** Returns the ids of the databases that have a folder on this node. */
    List<ResourceId> stored() {
        return Stream.concat(catalog.all().stream(), catalog.retained().stream().map(Retained::database))
                .filter(each -> node.environment().disk().exists(folder(each.id())))
                .map(each -> DatabaseKind.KIND.id(each.name()))
                .toList();
    }
}

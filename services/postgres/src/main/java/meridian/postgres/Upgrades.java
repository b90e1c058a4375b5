package meridian.postgres;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Retained;
import meridian.postgres.failover.Topology;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.MajorUpgrade;
import meridian.postgres.server.PostgresException;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.store.log.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades a database to a newer major version. The new one is a database of its own under the same name, whose first replica is an
 * upgraded copy of the old primary. The old one is retained unchanged, which is the way back.
 */
final class Upgrades {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The old version is kept at least this long, whatever {@code cluster.keep-deleted} says. */
    private static final Duration KEPT_MIN = Duration.ofDays(1);

    private final Instances host;
    private final Rpc<Request, SqlApi.Rehearsal> rehearsals;

    /** The last check of each database on this node, by its id. */
    private final Map<String, Check> checks = new HashMap<>();

    private record Request(Database next, long id) {}

    private record Check(long id, Thread thread, CompletableFuture<SqlApi.Rehearsal> result) {}

    Upgrades(Cluster cluster, Instances host) {
        this.host = host;
        this.rehearsals = cluster.rpc(
                Rpc.Spec.of("postgres-check-upgrade", Request.class, SqlApi.Rehearsal.class), this::rehearse);
    }

    static Path scratch(Path replica) {
        return Path.of(replica + "-upgrade");
    }

    /** Returns the database that would take the place of this one. */
    private Database successor(Health health, @Nullable Integer wanted) {
        Database old = health.database();
        Refusal.unless(
                host.node().group().featureLevel() >= FeatureLevel.UPKEEP,
                REFUSED,
                "Run `meridian upgrade finish` first.");
        Refusal.unless(
                old.isSettled() && health.state() == SqlApi.State.READY,
                REFUSED,
                "Database \"" + old.name() + "\" must be ready, but is "
                        + health.state().label() + ".");
        String primary = old.topology().primary().orElseThrow().node();
        List<String> slots =
                Objects.requireNonNull(health.statuses().get(primary)).report().slots();
        Refusal.unless(
                slots.isEmpty(),
                REFUSED,
                "An upgrade would lose the logical replication slots " + Formats.list(slots) + ". Drop them first.");
        NavigableMap<Integer, Set<NodeId>> versions = host.peers().versions();
        versions.values()
                .removeIf(nodes -> !old.nodes().stream().map(NodeId::new).allMatch(nodes::contains));
        int major = wanted != null ? wanted : versions.isEmpty() ? 0 : versions.lastKey();
        Refusal.unless(
                wanted == null || wanted > old.major(),
                INVALID,
                "The database has version " + old.major() + " already.");
        Refusal.unless(
                major > old.major() && versions.containsKey(major),
                REFUSED,
                "Install " + (wanted == null ? "a newer PostgreSQL than " + old.major() : "PostgreSQL " + wanted)
                        + " on " + Formats.list(old.nodes()) + ", beside the present one.");
        List<String> nodes = Stream.concat(Stream.of(primary), old.nodes().stream())
                .distinct()
                .toList();
        Database next = new Database(
                old.name(),
                Provisioning.newId(old.name(), host.node().environment().randomness()),
                old.password(),
                major,
                null,
                old.spec(),
                nodes,
                Topology.after(Provisioning.INITIAL_TIMELINE),
                new Database.Predecessor(old.id(), old.major(), primary));
        if (old.spec().extensions() != null) {
            host.peers().extensions.requireAvailable(next, old.spec().extensions());
        }
        return next;
    }

    SqlApi.Rehearsal check(Health health, SqlApi.CheckUpgrade wanted) {
        Database next = successor(health, wanted.to());
        return PostgresException.await(
                rehearsals.call(new NodeId(next.nodes().getFirst()), new Request(next, wanted.id()), TIMEOUT));
    }

    private synchronized SqlApi.Rehearsal rehearse(Request request) {
        String id = Objects.requireNonNull(request.next.upgradedFrom()).id();
        Check last = checks.get(id);
        if (last == null || last.id != request.id) {
            Refusal.unless(
                    last == null || last.result.isDone(), REFUSED, "Another check of this database is still running.");
            DataDirectory source = host.require(id).data();
            TrialRestores.requireSpace(host.node(), source, "");
            CompletableFuture<SqlApi.Rehearsal> result = new CompletableFuture<>();
            last = new Check(
                    request.id,
                    Tasks.virtualThreads("postgres-upgrade")
                            .newThread(() -> result.complete(rehearse(request.next, source))),
                    result);
            checks.put(id, last);
            last.thread.start();
        }
        return last.result.getNow(new SqlApi.Rehearsal(request.next.major(), null, ""));
    }

    private SqlApi.Rehearsal rehearse(Database next, DataDirectory source) {
        Ticker ticker = host.node().environment().ticker();
        long began = ticker.nanos();
        Path folder = scratch(source.folder());
        try {
            try (DataDirectory copy = host.open(next, folder)) {
                upgrade(next, copy).fromRunning(source);
            } finally {
                DataDirectory.delete(folder, host.node().environment().disk());
            }
            return new SqlApi.Rehearsal(next.major(), ticker.since(began).toMillis(), "");
        } catch (RuntimeException e) {
            return new SqlApi.Rehearsal(next.major(), ticker.since(began).toMillis(), Tasks.messageOf(e));
        }
    }

    synchronized void cancelCheck(String id) {
        Check last = checks.remove(id);
        if (last != null) {
            last.thread.interrupt();
        }
    }

    private MajorUpgrade upgrade(Database next, DataDirectory target) {
        return new MajorUpgrade(
                host.installation(Objects.requireNonNull(next.upgradedFrom()).major()), next, target);
    }

    boolean begin(Health health, @Nullable Integer wanted) {
        return swap(health.database(), successor(health, wanted));
    }

    /** Creates the first replica of an upgraded database. Its predecessor has stopped on this node. */
    void initialize(Database next, DataDirectory target) {
        Database.Predecessor predecessor = Objects.requireNonNull(next.upgradedFrom());
        // Any other replica may lack the last commits.
        Refusal.unless(
                predecessor.node().equals(host.node().links().self().name()),
                REFUSED,
                "only " + predecessor.node() + " can upgrade it: run `meridian sql upgrade --revert`");
        try (DataDirectory source = host.open(retained(predecessor), host.folder(predecessor.id()))) {
            upgrade(next, target).fromStopped(source);
        }
    }

    private Database retained(Database.Predecessor predecessor) {
        return host.catalog().retained().stream()
                .map(Retained::database)
                .filter(each -> each.id().equals(predecessor.id()))
                .findFirst()
                .orElseThrow(() ->
                        new Refusal(REFUSED, "The database with version " + predecessor.major() + " has been erased."));
    }

    boolean revert(Database present) {
        Database.Predecessor predecessor = present.upgradedFrom();
        if (predecessor == null) {
            throw new Refusal(REFUSED, "Database \"" + present.name() + "\" has not been upgraded.");
        }
        return swap(present, retained(predecessor));
    }

    private boolean swap(Database present, Database next) {
        Duration kept = Collections.max(List.of(KEPT_MIN, host.node().settings().keepDeleted()));
        Refusal.unless(
                host.catalog()
                        .swap(present, next, host.node().environment().clock().unixMillis(), kept),
                BUSY,
                "The database has just changed: try again.");
        return true;
    }
}

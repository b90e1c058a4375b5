package meridian.postgres;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.base.NodeId;
import meridian.base.Poll;
import meridian.base.Ticker;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.postgres.backup.Archive;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Coordinator;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.postgres.failover.Topology;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the replicas' reports, stores the {@link Coordinator}'s decisions, and places replicas. It runs on the
 * leader of the default space.
 */
final class Controller {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration PLACEMENT_INTERVAL = Duration.ofSeconds(2);

    /** In a switchover, the successor gets this long besides the failover timeout: it may have to start its server. */
    private static final Duration SUCCESSOR_START = Duration.ofSeconds(5);

    /** How often nodes are asked for their versions while the members are unchanged. */
    private static final Duration VERSIONS_TTL = Duration.ofSeconds(30);

    /** How often a database's committed position is stored while it changes. */
    private static final Duration COMMITTED_INTERVAL = Duration.ofSeconds(1);

    private final Instances host;
    private final Cluster cluster;
    private final Ticker ticker;
    private final Map<String, Timers> timers = new HashMap<>();
    private final Map<String, FailbackDelay> failbacks = new HashMap<>();

    /** The last logged reason for each database, so that a wait is logged once. */
    private final Map<String, String> reasons = new HashMap<>();

    /** When the committed position of each database was last stored. */
    private final Map<String, Long> recordedNanos = new HashMap<>();

    private final Job failover;
    private long term;
    private Versions versions = new Versions(Set.of(), Map.of(), 0);

    /** Records since when the epoch has had no report from a primary, and since when the same standbys have kept up. */
    private record Timers(long epoch, long primarySeen, Set<String> standbys, long standbysChanged) {}

    private record Versions(Set<NodeId> alive, Map<Integer, Set<NodeId>> nodes, long nanos) {}

    Controller(Instances host) {
        this.host = host;
        this.cluster = host.node().cluster();
        this.ticker = host.node().environment().ticker();
        this.failover = host.node().jobs().onLeader("failover", INTERVAL, this::run);
        host.node().jobs().onLeader("placement", PLACEMENT_INTERVAL, _ -> place());
    }

    void trigger() {
        failover.trigger();
    }

    void stop() {
        failover.cancel();
    }

    private void run(long leaderTerm) {
        if (term != leaderTerm) {
            term = leaderTerm;
            timers.clear();
        }
        // Clients are waiting, so it polls faster.
        Poll.until(
                host.config().failoverTimeout(),
                () -> coordinate().stream()
                        .map(Database::topology)
                        .allMatch(topology -> topology.isNew()
                                || (topology.elected() && topology.successor().isEmpty())));
    }

    private List<Database> coordinate() {
        List<Database> databases = host.catalog().all();
        Map<String, Map<String, InstanceStatus>> survey = host.peers().survey(databases);
        List<String> ids = databases.stream().map(Database::id).toList();
        timers.keySet().retainAll(ids);
        failbacks.keySet().retainAll(ids);
        reasons.keySet().retainAll(ids);
        recordedNanos.keySet().retainAll(ids);
        return databases.stream()
                .map(database -> coordinate(database, survey.getOrDefault(database.id(), Map.of())))
                .toList();
    }

    private Database coordinate(Database database, Map<String, InstanceStatus> statuses) {
        long now = host.node().environment().clock().unixMillis();
        boolean planned = host.catalog()
                .plannedRestart(database.id())
                .get()
                .filter(restart -> restart.appliesTo(database.topology(), now))
                .isPresent();
        Health health = new Health(database, statuses);
        if (planned && health.awaitsLastPrimary()) {
            explain(database, "waiting for the last primary to restart");
            return database;
        }
        Position committed = host.catalog().committed(database.id());
        recordCommitted(health, committed);
        Map<String, Report> reports = new TreeMap<>();
        statuses.forEach((node, status) -> reports.put(node, status.report()));
        Topology before = database.topology();
        FailbackDelay failback = failbacks.computeIfAbsent(database.id(), _ -> new FailbackDelay());
        Set<Coordinator.Timeout> expired =
                expired(database, reports, failback.of(host.config().failbackAfter()));
        Coordinator.Decision decision = new Coordinator(
                        before,
                        database.spec().home(),
                        database.spec().survival(),
                        database.nodes(),
                        reports,
                        health.evidence(committed))
                .next(expired);
        explain(database, decision.reason());
        Topology after = decision.topology();
        if (expired.contains(Coordinator.Timeout.FAILBACK) && before.successor().isEmpty()) {
            failback.elapsed(!after.successor().isEmpty());
        }
        if (!after.equals(before) && host.catalog().replace(database, database.with(after))) {
            LOG.info(
                    "Database {} has epoch {}, primary {} and a quorum of {} in {}{}",
                    database.name(),
                    after.epoch(),
                    after.primary().map(Replica::node).orElse("(none)"),
                    after.recorded().size(),
                    after.recorded().voters().stream().map(Replica::node).toList(),
                    after.successor().isEmpty() ? "" : "; switching over to " + after.successor());
        }
        return database.with(after);
    }

    private void recordCommitted(Health health, Position stored) {
        Long last = recordedNanos.get(health.database().id());
        if (stored.isBefore(health.committed())
                && (last == null || ticker.since(last).compareTo(COMMITTED_INTERVAL) >= 0)) {
            recordedNanos.put(health.database().id(), ticker.nanos());
            host.catalog().recordCommitted(health.database(), health.committed());
        }
    }

    private void explain(Database database, String reason) {
        if (!reason.equals(reasons.put(database.id(), reason))) {
            LOG.info("Database {}: {}", database.name(), reason);
        }
    }

    private Set<Coordinator.Timeout> expired(Database database, Map<String, Report> reports, Duration failbackDelay) {
        Topology topology = database.topology();
        Optional<Report> primary = topology.primary().map(replica -> reports.get(replica.node()));
        Set<String> standbys = Set.copyOf(primary.map(Report::caughtUp).orElse(List.of()));
        long now = ticker.nanos();
        Timers current = timers.compute(
                database.id(),
                (_, old) -> old == null || old.epoch != topology.epoch()
                        ? new Timers(topology.epoch(), now, standbys, now)
                        : new Timers(
                                old.epoch,
                                primary.isPresent() ? now : old.primarySeen,
                                standbys,
                                old.standbys.equals(standbys) ? old.standbysChanged : now));
        Set<Coordinator.Timeout> expired = EnumSet.noneOf(Coordinator.Timeout.class);
        boolean awaitsSuccessor = !topology.elected() && !topology.successor().isEmpty();
        Duration timeout = host.config().failoverTimeout().plus(awaitsSuccessor ? SUCCESSOR_START : Duration.ZERO);
        if (now - current.primarySeen > timeout.toNanos()
                || !cluster.nodes(member -> topology.isPrimaryOn(member.node().name()) && cluster.isDown(member))
                        .isEmpty()) {
            expired.add(Coordinator.Timeout.PRIMARY);
        }
        if (now - current.standbysChanged > failbackDelay.toNanos()) {
            expired.add(Coordinator.Timeout.FAILBACK);
        }
        return expired;
    }

    /** A lost node without a replacement keeps its place, since it may return. */
    private void place() {
        Set<NodeId> alive = cluster.nodes(ClusterMember::isAlive);
        if (!alive.equals(versions.alive) || ticker.since(versions.nanos).compareTo(VERSIONS_TTL) > 0) {
            versions = new Versions(alive, host.peers().versions(), ticker.nanos());
        }
        List<Database> all = host.catalog().all();
        for (Database database : all) {
            Placer placer = new Placer(
                    cluster,
                    all,
                    versions.nodes.getOrDefault(database.major(), Set.of()),
                    host.residencyOf(database.name()));
            placer.place(
                            database.spec(),
                            database.nodes(),
                            node -> cluster.isDeadFor(node, host.config().replaceAfter()))
                    .or(() -> placer.place(database.spec(), database.nodes(), _ -> false))
                    .filter(nodes -> !nodes.equals(database.nodes())
                            && host.catalog().replace(database, database.with(database.spec(), nodes)))
                    .ifPresent(nodes ->
                            LOG.info("Moving database {} from {} to {}", database.name(), database.nodes(), nodes));
        }
        host.catalog()
                .purge(each ->
                        each.untilMillis() <= host.node().environment().clock().unixMillis());
        host.catalog().tombstones().forEach((id, done) -> {
            if (!done) {
                Archive.of(host.node(), id).ifPresent(archive -> archive.deleteAll(""));
                host.catalog().archiveDeleted(id);
            }
        });
    }
}

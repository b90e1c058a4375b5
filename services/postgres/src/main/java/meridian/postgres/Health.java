package meridian.postgres;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.cluster.ClusterMember;
import meridian.component.Impact;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;
import meridian.postgres.catalog.Backup;
import meridian.postgres.catalog.Database;
import meridian.postgres.failover.Evidence;
import meridian.postgres.failover.Position;
import meridian.postgres.failover.Quorum;
import meridian.postgres.failover.Replica;
import meridian.postgres.failover.Report;
import meridian.postgres.failover.Topology;
import meridian.postgres.verify.Corruption;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Describes a database.
 *
 * @param statuses of its replicas that have responded, by node
 */
record Health(Database database, Map<String, InstanceStatus> statuses) {
    private Optional<InstanceStatus> primary() {
        return statuses.values().stream()
                .filter(status -> status.report().is(Report.Role.PRIMARY, database.topology()))
                .findFirst();
    }

    boolean commits() {
        return primary()
                .filter(found -> !found.has(Corruption.Kind.INCOMPLETE)
                        && database.topology().target().isMetBy(found.report().caughtUp()))
                .isPresent();
    }

    /** Returns the position that the primary reports as committed. */
    Position committed() {
        return primary().map(InstanceStatus::committed).orElse(Position.UNKNOWN);
    }

    Evidence evidence(Position committed) {
        Set<String> damaged = new HashSet<>(nodes(status -> status.corruption() != null));
        Corruption ofPrimary = primary().map(InstanceStatus::corruption).orElse(null);
        if (ofPrimary != null && !ofPrimary.witnesses().isEmpty()) {
            // The others may be copies of the primary that have not found its damage yet.
            statuses.keySet().stream()
                    .filter(node -> !ofPrimary.witnesses().contains(node))
                    .forEach(damaged::add);
        }
        return new Evidence(nodes(InstanceStatus::justStarted), damaged, committed);
    }

    /** Returns the replicas that have a position, but lack pages. */
    Set<Replica> incomplete() {
        Set<Replica> replicas = new HashSet<>();
        for (InstanceStatus status : statuses.values()) {
            Replica replica = status.report().replica();
            if (replica != null
                    && status.has(Corruption.Kind.INCOMPLETE)
                    && status.report().position().isKnown()) {
                replicas.add(replica);
            }
        }
        return replicas;
    }

    private Set<String> nodes(Predicate<InstanceStatus> wanted) {
        return statuses.entrySet().stream()
                .filter(each -> wanted.test(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns whether a standby can be replaced by a copy of an intact primary, while the others let commits continue. */
    boolean canSpare(Replica standby) {
        Optional<InstanceStatus> primary = primary();
        if (primary.isEmpty() || primary.get().corruption() != null) {
            return false;
        }
        List<String> others = new ArrayList<>(primary.get().report().caughtUp());
        others.remove(standby.id());
        return database.topology().target().isMetBy(others);
    }

    boolean primaryLacksData() {
        return primary().filter(found -> found.has(Corruption.Kind.INCOMPLETE)).isPresent();
    }

    /** The nodes of the voters that stream the primary's newest WAL. */
    List<String> standbys() {
        List<String> ids = primary().map(found -> found.report().caughtUp()).orElse(List.of());
        return database.topology().target().voters().stream()
                .filter(voter -> ids.contains(voter.id()))
                .map(Replica::node)
                .filter(node -> statuses.containsKey(node)
                        && statuses.get(node).report().is(Report.Role.STANDBY, database.topology()))
                .toList();
    }

    /** Refuses a planned change of the primary that would lose logical slots. */
    void requireSlotsOn(List<String> successors) {
        List<String> slots = primary().map(found -> found.report().slots()).orElse(List.of());
        Refusal.unless(
                slots.isEmpty() || successors.stream().anyMatch(this::hasSlots),
                REFUSED,
                "Database " + database.name() + " would lose logical replication slots (" + String.join(", ", slots)
                        + "). "
                        + (database.major() < 17
                                ? "PostgreSQL copies them to standbys only from version 17 on: stop their consumers, and drop them."
                                : "The new primary has not synchronized them: let their consumers catch up, or drop those that were created without failover."));
    }

    /** Whether the primary has logical slots that another replica is not known to have. */
    boolean mayLoseSlots() {
        return primary().filter(found -> !found.report().slots().isEmpty()).isPresent()
                && database.nodes().stream()
                        .anyMatch(node -> !database.topology().isPrimaryOn(node) && !hasSlots(node));
    }

    /** Whether the last primary is not yet ready to be elected again. */
    boolean awaitsLastPrimary() {
        Replica last = database.topology().lastPrimary();
        return last != null
                && Optional.ofNullable(statuses.get(last.node()))
                        .map(InstanceStatus::report)
                        .filter(report ->
                                !last.equals(report.replica()) || report.is(Report.Role.FENCED, database.topology()))
                        .isEmpty();
    }

    boolean hasSlots(String node) {
        return standbys().contains(node) && !lacksSlots(node);
    }

    /** Whether its promotion would lose a change feed's position. */
    private boolean lacksSlots(String node) {
        return standbys().contains(node)
                && !Objects.requireNonNull(statuses.get(node))
                        .report()
                        .hasSlotsOf(primary().orElseThrow().report());
    }

    SqlApi.State state() {
        if (!commits()) {
            // The first change of the quorum adds the first standby.
            return database.topology().isNew()
                            || (database.topology().version() == 1 && failure().isEmpty())
                    ? SqlApi.State.CREATING
                    : SqlApi.State.UNAVAILABLE;
        }
        if (failure().isPresent()) {
            return SqlApi.State.DEGRADED;
        }
        return database.isSettled() && standbys().size() == database.nodes().size() - 1
                ? SqlApi.State.READY
                : SqlApi.State.SYNCING;
    }

    Impact impactOf(RegionFailure failure) {
        Topology topology = database.topology();
        if (primary().isEmpty() || topology.isChangingQuorum()) {
            return Impact.unknown("it has no primary, or its voters are changing");
        }
        String primary = topology.primary().orElseThrow().node();
        return failure.ofQuorum(
                        topology.target().voters().stream().map(Replica::node).toList(),
                        topology.target().size(),
                        Stream.concat(Stream.of(primary), standbys().stream()).toList())
                .and(failure.needs(ResourceImpact.DEFAULT_SPACE).when(!failure.spares(primary)));
    }

    private Optional<String> failure() {
        return database.hosts().stream()
                .flatMap(node -> Stream.of(
                                statuses.containsKey(node) ? statuses.get(node).error() : "no response")
                        .filter(error -> !error.isEmpty())
                        .map(error -> node + ": " + error))
                .findFirst();
    }

    private String cause() {
        Optional<InstanceStatus> primary = primary();
        if (primary.isPresent()) {
            return primary.get().has(Corruption.Kind.INCOMPLETE)
                    ? "the primary is damaged, and no intact standby has caught up"
                    : "commits wait for "
                            + Formats.count(database.topology().target().size() - 1L, "standby");
        }
        Quorum recorded = database.topology().recorded();
        int needed = Math.max(1, recorded.voters().size() - recorded.size() + 1);
        Position committed = greatest(InstanceStatus::committed);
        if (nodes(status -> status.report().position().isKnown()).size() >= needed
                && greatest(status -> status.report().position()).isBefore(committed)) {
            return "no replica that responds has the commits up to " + committed.lsnText();
        }
        return "a failover needs the intact data of " + needed + " of "
                + Formats.list(recorded.voters().stream().map(Replica::node).toList());
    }

    private Position greatest(Function<InstanceStatus, @Nullable Position> position) {
        return statuses.values().stream()
                .flatMap(status -> Stream.ofNullable(position.apply(status)))
                .max(Comparator.naturalOrder())
                .orElse(Position.UNKNOWN);
    }

    private String remedy() {
        return nodes(status -> status.corruption() != null).size() * 2
                        > database.hosts().size()
                ? ". Restore a backup, or continue with one replica: meridian sql switchover " + database.name()
                        + " --to NODE --accept-data-loss"
                : "";
    }

    private String reason() {
        return state() == SqlApi.State.UNAVAILABLE
                ? cause() + failure().map(error -> "; " + error).orElse("") + remedy()
                : failure().orElse("");
    }

    SqlApi.Status status(List<ClusterMember> members, List<Backup> backups) {
        Topology topology = database.topology();
        Map<String, String> regions = members.stream()
                .collect(Collectors.toMap(
                        member -> member.node().name(), member -> member.site().region()));
        return new SqlApi.Status(
                database.name(),
                database.major(),
                database.spec().home(),
                database.spec().survival().word(),
                state(),
                reason(),
                topology.primary().map(Replica::node).orElse(""),
                topology.epoch(),
                topology.target().size(),
                database.hosts().stream()
                        .map(node -> member(node, regions.getOrDefault(node, "")))
                        .toList(),
                backups.isEmpty() ? null : backups.getLast(),
                primary().map(InstanceStatus::backupError).orElse(""));
    }

    private SqlApi.Member member(String node, String region) {
        InstanceStatus status = statuses.get(node);
        Quorum quorum = database.topology().target();
        if (status == null) {
            return new SqlApi.Member(node, region, "down", quorum.hasVoterOn(node), "", null, 0, "");
        }
        Report report = status.report();
        Long lag = primary()
                .filter(_ -> report.role() == Report.Role.STANDBY)
                .map(found -> Math.max(
                        0, found.report().position().lsn() - report.position().lsn()))
                .orElse(null);
        return new SqlApi.Member(
                node,
                region,
                status.activity() + (lacksSlots(node) ? ", slots not synchronized" : ""),
                quorum.voters().contains(report.replica()),
                report.position().isKnown() ? report.position().lsnText() : "",
                lag,
                status.starts(),
                status.error());
    }
}

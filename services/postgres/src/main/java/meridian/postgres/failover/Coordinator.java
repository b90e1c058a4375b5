package meridian.postgres.failover;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.cluster.Survival;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next topology of a database, which must be stored on the condition that the given one is still current.
 * Reports may be arbitrarily old, and the timeouts arbitrarily wrong: they decide when something happens, never whether it is safe.
 *
 * @param nodes where replicas should be
 * @param reports of the nodes that have responded
 */
public record Coordinator(
        Topology topology, String home, Survival survival, List<String> nodes, Map<String, Report> reports) {
    public enum Timeout {
        /** No primary has reported for the failover timeout, or its node is known to have stopped. */
        PRIMARY,
        /** The topology has been unchanged for long enough to move the primary back to its home region. */
        FAILBACK
    }

    public Topology next(Set<Timeout> expired) {
        if (!topology.elected()) {
            return elect(expired.contains(Timeout.PRIMARY));
        }
        Replica primary = topology.primary().orElseThrow();
        Report report = reports.get(primary.node());
        if (report != null && report.is(Report.Role.PRIMARY, topology)) {
            return reconfigure(primary, report, expired.contains(Timeout.FAILBACK));
        }
        // A failover that cannot finish would only stop a primary that may still work.
        return hasFailed(report, expired.contains(Timeout.PRIMARY)) && topology.isDecidedBy(replicas(_ -> true))
                ? topology.withNextEpoch()
                : topology;
    }

    private boolean hasFailed(@Nullable Report primary, boolean overdue) {
        if (primary == null) {
            return overdue
                    && (connectedStandbys().isEmpty() || !topology.target().isMetBy(connectedStandbys()));
        }
        return !primary.is(Report.Role.FENCED, topology) || !Step.isPromotable(topology, primary.position());
    }

    private List<String> connectedStandbys() {
        return replicas(report -> report.is(Report.Role.STANDBY, topology)).stream()
                .map(Replica::id)
                .toList();
    }

    private Topology elect(boolean overdue) {
        List<Replica> fenced =
                replicas(report -> report.is(Report.Role.FENCED, topology)
                                && report.position().isKnown())
                        .stream()
                        // Any other is about to be deleted.
                        .filter(replica -> topology.isNew()
                                ? isPlaced(replica)
                                : topology.recorded().voters().contains(replica))
                        .toList();
        boolean awaitsSuccessor = !overdue
                && reports.containsKey(topology.successor())
                && fenced.stream().map(Replica::node).noneMatch(topology.successor()::equals);
        if (awaitsSuccessor || !topology.isDecidedBy(fenced)) {
            return topology;
        }
        Replica best = fenced.stream()
                .max(Comparator.<Replica, Position>comparing(
                                replica -> reportOf(replica).position())
                        .thenComparing(replica -> replica.node().equals(topology.successor()))
                        // Only it is sure to have all logical slots.
                        .thenComparing(replica -> replica.equals(topology.lastPrimary()))
                        .thenComparingInt(this::suitability))
                .orElseThrow();
        return topology.withPrimary(best, goal());
    }

    /** A database from a single node commits alone only until it has its first standby, and not again when standbys lose their data. */
    private Survival goal() {
        return survival == Survival.NODE
                        && nodes.size() > 1
                        && topology.target().size() > 1
                ? Survival.ZONE
                : survival;
    }

    private Report reportOf(Replica replica) {
        return Objects.requireNonNull(reports.get(replica.node()));
    }

    private int suitability(Replica replica) {
        return (isPlaced(replica) ? 2 : 0) + (replica.region().equals(home) ? 1 : 0);
    }

    private boolean isPlaced(Replica replica) {
        return nodes.contains(replica.node());
    }

    private Topology reconfigure(Replica primary, Report report, boolean failback) {
        List<Replica> caughtUp = replicas(_ -> true).stream()
                .filter(replica -> isPlaced(replica) && report.caughtUp().contains(replica.id()))
                .toList();
        Quorum wanted = wantedQuorum(primary, caughtUp);
        if (!wanted.equals(topology.target())) {
            return topology.withTarget(wanted);
        }
        if (topology.isChangingQuorum()) {
            return report.confirmed() == topology.version() ? topology.withTargetRecorded() : topology;
        }
        return caughtUp.stream()
                .filter(_ -> topology.successor().isEmpty()
                        && (isPlaced(primary) ? failback : caughtUp.size() == nodes.size()))
                .filter(replica -> suitability(replica) > suitability(primary))
                .filter(replica -> reportOf(replica).hasSlotsOf(report))
                .max(Comparator.comparingInt(this::suitability))
                .map(replica -> topology.withSuccessor(replica.node()))
                .orElse(topology);
    }

    /** A standby gets a vote when it has caught up. It keeps it until its data is lost, or its replacement votes. */
    private Quorum wantedQuorum(Replica primary, List<Replica> caughtUp) {
        List<Replica> voters = Stream.concat(
                        topology.target().voters().stream().filter(this::mayExist), caughtUp.stream())
                .toList();
        boolean complete = voters.stream().map(Replica::node).toList().containsAll(nodes);
        return Quorum.of(
                Stream.concat(
                        Stream.of(primary),
                        voters.stream()
                                .filter(voter -> isPlaced(voter) || (!complete && reports.containsKey(voter.node())))),
                goal());
    }

    private boolean mayExist(Replica replica) {
        Report report = reports.get(replica.node());
        return report == null || replica.equals(report.replica());
    }

    private List<Replica> replicas(Predicate<Report> wanted) {
        return reports.values().stream()
                .filter(wanted)
                .flatMap(report -> Stream.ofNullable(report.replica()))
                .toList();
    }
}

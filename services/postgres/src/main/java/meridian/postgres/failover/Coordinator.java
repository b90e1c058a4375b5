package meridian.postgres.failover;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.Invariant;
import meridian.cluster.Survival;

/**
 * Decides which replica of a PostgreSQL database is the primary, so that a failover loses no acknowledged commit.
 *
 * <p>The store holds one {@link Topology} for each database. The {@code Controller} on the store's leader collects a {@link Report} from each
 * node, calls this pure function, and stores the result on the condition that the topology is unchanged. Each node reads the topology and
 * executes the {@link Step} that follows from it. Reports may be arbitrarily old, and timeouts arbitrarily wrong: they decide when something
 * happens, never whether it is safe.
 *
 * <p>The primary acknowledges a commit when a {@link Quorum} of the <i>voters</i>, itself included, has flushed it. A voter is a data
 * directory, not a node. An <i>epoch</i> is the term of one primary, which writes the WAL timeline of that number. So WAL positions compare
 * as in Raft: by timeline, then by offset.
 *
 * <pre>
 * elected in epoch N --primary failed--> electing in epoch N+1 --enough voters fenced--> elected in epoch N+1
 * </pre>
 *
 * <ol>
 *   <li><b>Raise the epoch</b> if the primary's node reports that it has stopped, or if it is silent past the timeout and no quorum follows
 *       it. This waits until enough replicas respond to finish the election, since it may stop a primary that still works.
 *   <li><b>Fence.</b> A node that sees the new epoch stops its primary, or disconnects its standby. It then reports its position, which
 *       can no longer grow.
 *   <li><b>Elect</b> the fenced voter with the greatest position, once the fenced ones include a member of every quorum, or
 *       the last primary and half of the voters. In both cases one of them has all acknowledged commits, and the old primary cannot acknowledge any that they lack.
 *   <li><b>Promote and join.</b> The winner begins its timeline. Each other replica follows once its WAL is a prefix of the winner's; if it
 *       has diverged, it is rewound or copied first.
 * </ol>
 *
 * <p>A <i>switchover</i> names a successor. The primary then shuts down cleanly, and the same steps follow; the successor wins only a tie.
 *
 * <p>The quorum changes in two steps, because the primary learns of a change late. The new quorum first becomes the <i>target</i>, and the
 * <i>recorded</i> quorum, which elections use, is widened to cover both. It is narrowed to the target when the primary confirms that it uses
 * the target, and that a quorum of it has all earlier commits.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>Each acknowledged commit is on a recorded quorum, which covers every quorum that a primary may still use. One quorum covers another
 *       if it has all its voters and needs no more of them.
 *   <li>An epoch has at most one primary, which was fenced when it was elected, and is promoted at most once.
 *   <li>A node never acts on an earlier epoch than it has reported. A server dies with its node, and starts only as a standby and after a
 *       linearizable read of the topology. So a stopped primary restarts as a standby to report its position.
 * </ul>
 *
 * <h2>Damaged disks</h2>
 *
 * <p>A disk can lose the end of the WAL, or return from an older snapshot, and the replica then reports too low a position. So:
 *
 * <ul>
 *   <li>No server appends to a timeline after a crash. Positions stay comparable, and a replica that is ahead of the last primary on its
 *       timeline proves that the primary is damaged. The primary then does not count.
 *   <li>An election that depends on a restarted voter waits for all voters, until the restarted ones stop saying so after a timeout.
 *   <li>No replica is elected that lacks the position which the store has recorded as committed.
 *   <li>A primary with damaged pages hands over to a standby without.
 * </ul>
 *
 * <h2>Failures</h2>
 *
 * <ul>
 *   <li><b>The primary is cut off or paused:</b> it may keep running, but its commits wait forever, since each quorum has a fenced voter.
 *   <li><b>The primary restarts:</b> it has used up its epoch, and can be elected again in the next one.
 *   <li><b>A node loses its disk:</b> its new copy has another id, and becomes a voter only when it has caught up.
 *   <li><b>Too few voters respond:</b> the database waits for them. Only an operator can accept a loss ({@link Topology#forcedTo}).
 *   <li><b>The controller fails:</b> the store's next leader continues from the topology. Without a leader there is no failover.
 * </ul>
 *
 * @param nodes where replicas should be
 * @param reports of the nodes that have responded
 */
public record Coordinator(
        Topology topology,
        String home,
        Survival survival,
        List<String> nodes,
        Map<String, Report> reports,
        Evidence evidence) {
    public enum Timeout {
        /** No primary has reported for the failover timeout, or its node is known to have stopped. */
        PRIMARY,
        /** The topology has been unchanged for long enough to move the primary back to its home region. */
        FAILBACK
    }

    /** The next topology, which is the current one if there is nothing to do yet, and the reason for the log. */
    public record Decision(Topology topology, String reason) {}

    public Decision next(Set<Timeout> expired) {
        Decision decision = decide(expired);
        if (!decision.topology.equals(topology)) {
            checkTransition(decision.topology);
        }
        return decision;
    }

    private void checkTransition(Topology next) {
        Invariant.check(next.recorded().covers(next.target()), "elections would ignore the target of %s", next);
        if (next.epoch() != topology.epoch()) {
            Invariant.check(next.epoch() > topology.epoch() && !next.elected(), "%s skips the election", next);
        } else if (topology.elected()) {
            Invariant.check(next.primary().equals(topology.primary()), "%s replaces the primary of its epoch", next);
        } else {
            Invariant.check(
                    reportOf(next.primary().orElseThrow()).is(Report.Role.FENCED, next),
                    "the primary of %s is not fenced",
                    next);
        }
        Invariant.check(
                topology.isNew()
                        || next.recorded().covers(topology.recorded())
                        || reportOf(next.primary().orElseThrow()).confirmed() == next.version(),
                "%s drops a quorum that the primary may still use",
                next);
    }

    private Decision unchanged(String reason) {
        return new Decision(topology, reason);
    }

    private Decision decide(Set<Timeout> expired) {
        if (!topology.elected()) {
            return elect(expired.contains(Timeout.PRIMARY));
        }
        Replica primary = topology.primary().orElseThrow();
        Report report = reports.get(primary.node());
        if (report != null && report.is(Report.Role.PRIMARY, topology)) {
            return reconfigure(primary, report, expired.contains(Timeout.FAILBACK));
        }
        if (report != null) {
            return report.is(Report.Role.FENCED, topology) && Step.isPromotable(topology, report.position())
                    ? unchanged("waiting for the primary's promotion")
                    : failOver("the primary has stopped");
        }
        if (!expired.contains(Timeout.PRIMARY)) {
            return unchanged("the primary does not report; waiting for the failover timeout");
        }
        return !connectedStandbys().isEmpty() && topology.target().isMetBy(connectedStandbys())
                ? unchanged("the primary does not report, but a quorum still follows it")
                : failOver("the primary does not report, and no quorum follows it");
    }

    private Decision failOver(String cause) {
        return topology.isDecidedBy(replicas(_ -> true), missing(_ -> true))
                ? new Decision(topology.withNextEpoch(), cause + "; fencing the replicas")
                : unchanged(cause + "; too few voters respond for a failover");
    }

    /** Counts the voters that may still exist, and have no such report. */
    private long missing(Predicate<Report> wanted) {
        List<Replica> present = replicas(wanted);
        return topology.recorded().voters().stream()
                .filter(voter -> mayExist(voter) && !present.contains(voter))
                .count();
    }

    private List<String> connectedStandbys() {
        return replicas(report -> report.is(Report.Role.STANDBY, topology)).stream()
                .map(Replica::id)
                .toList();
    }

    private Decision elect(boolean overdue) {
        List<Replica> fenced =
                replicas(report -> report.is(Report.Role.FENCED, topology)
                                && report.position().isKnown())
                        .stream()
                        // Any other is about to be deleted.
                        .filter(replica -> topology.isNew()
                                ? isPlaced(replica)
                                : topology.recorded().voters().contains(replica))
                        .filter(replica -> !hasLostWal(replica))
                        .toList();
        boolean awaitsSuccessor = !overdue
                && reports.containsKey(topology.successor())
                && fenced.stream().map(Replica::node).noneMatch(topology.successor()::equals);
        if (awaitsSuccessor) {
            return unchanged("waiting for the successor to be fenced");
        }
        List<String> candidates = fenced.stream().map(Replica::node).toList();
        long missing = missing(report -> report.is(Report.Role.FENCED, topology));
        if (!topology.isDecidedBy(fenced, missing)) {
            return unchanged("waiting for more voters to be fenced than " + candidates);
        }
        List<Replica> trusted = fenced.stream()
                .filter(replica -> !evidence.restarted().contains(replica.node()))
                .toList();
        if (missing > 0 && !topology.isDecidedBy(trusted, missing)) {
            return unchanged("waiting for the other voters, since not enough of " + candidates + " have kept running");
        }
        Replica best = fenced.stream()
                .max(Comparator.<Replica, Position>comparing(
                                replica -> reportOf(replica).position())
                        .thenComparing(this::isIntact)
                        .thenComparing(replica -> replica.node().equals(topology.successor()))
                        // Only it is sure to have all logical slots.
                        .thenComparing(replica -> replica.equals(topology.lastPrimary()))
                        .thenComparingInt(this::suitability))
                .orElseThrow();
        Position start = reportOf(best).position();
        if (start.isBefore(evidence.committed())) {
            return unchanged("none of " + candidates + " has the commits up to "
                    + evidence.committed().lsnText());
        }
        boolean complete = fenced.stream().anyMatch(replica -> replica.equals(topology.lastPrimary()));
        return new Decision(
                topology.withPrimary(best, start, complete, goal()),
                best.node() + " has the newest WAL of " + candidates);
    }

    /** Returns whether this is the last primary, and it has less WAL than it once had. Its epoch is the one before the election's. */
    private boolean hasLostWal(Replica replica) {
        if (!replica.equals(topology.lastPrimary())) {
            return false;
        }
        Position own = reportOf(replica).position();
        Election election = topology.election();
        return (election != null && own.isBefore(election.start()))
                || reports.values().stream()
                        .filter(report -> report.is(Report.Role.FENCED, topology))
                        .map(Report::position)
                        .anyMatch(other -> other.timeline() == topology.epoch() - 1 && own.isBefore(other));
    }

    private boolean isIntact(Replica replica) {
        return !evidence.damaged().contains(replica.node());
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

    private Decision reconfigure(Replica primary, Report report, boolean failback) {
        List<Replica> caughtUp = replicas(_ -> true).stream()
                .filter(replica -> isPlaced(replica) && report.caughtUp().contains(replica.id()))
                .toList();
        Quorum wanted = wantedQuorum(primary, caughtUp);
        if (!wanted.equals(topology.target())) {
            return new Decision(topology.withTarget(wanted), "the voters or the survival goal have changed");
        }
        if (topology.isChangingQuorum()) {
            return report.confirmed() == topology.version()
                    ? new Decision(topology.withTargetRecorded(), "the primary has confirmed the new quorum")
                    : unchanged("waiting for the primary to confirm the new quorum");
        }
        Optional<Replica> intact =
                caughtUp.stream().filter(this::isIntact).max(Comparator.comparingInt(this::suitability));
        if (!isIntact(primary) && intact.isPresent() && topology.successor().isEmpty()) {
            return new Decision(topology.withSuccessor(intact.get().node()), "the primary is damaged");
        }
        return caughtUp.stream()
                .filter(_ -> topology.successor().isEmpty()
                        && (isPlaced(primary) ? failback : caughtUp.size() == nodes.size()))
                .filter(replica -> isIntact(replica) && suitability(replica) > suitability(primary))
                .filter(replica -> reportOf(replica).hasSlotsOf(report))
                .max(Comparator.comparingInt(this::suitability))
                .map(replica -> new Decision(
                        topology.withSuccessor(replica.node()),
                        isPlaced(primary)
                                ? "a standby in the home region has caught up"
                                : "the primary has to leave its node"))
                .orElse(unchanged("the primary is running"));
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

package meridian.postgres.failover;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.cluster.Survival;
import org.jspecify.annotations.Nullable;

/**
 * The roles of a database's replicas, as the store records them. Invariant: each acknowledged commit is on a quorum of {@code recorded}.
 *
 * @param epoch has at most one primary, which is promoted at most once
 * @param lastPrimary elected in this epoch or, during a failover, in an earlier one; null at first
 * @param successor the node to which a switchover is under way, or empty
 * @param target the quorum that the primary has to wait for
 * @param recorded covers each quorum that a primary may still be using
 * @param version changes with the target
 * @param election null at first, after a forced switchover, and if a node of version 1.0 has stored the topology
 */
public record Topology(
        long epoch,
        boolean elected,
        @Nullable Replica lastPrimary,
        String successor,
        Quorum target,
        Quorum recorded,
        long version,
        @Nullable Election election) {
    /** @param timeline the newest one that the initial data may have */
    public static Topology after(long timeline) {
        Quorum none = new Quorum(List.of(), 1);
        return new Topology(timeline + 1, false, null, "", none, none, 0, null);
    }

    public Optional<Replica> primary() {
        return Optional.ofNullable(elected ? lastPrimary : null);
    }

    public boolean isPrimaryOn(String node) {
        return primary().map(Replica::node).filter(node::equals).isPresent();
    }

    public boolean isNew() {
        return lastPrimary == null;
    }

    public boolean isChangingQuorum() {
        return !target.equals(recorded);
    }

    /**
     * Returns whether one of these has each acknowledged commit, and no primary can commit without them. The last primary does not
     * decide against a majority, since its disk may have lost commits.
     *
     * @param missing the number of voters that may still exist, but have not responded
     */
    boolean isDecidedBy(Collection<Replica> replicas, long missing) {
        if (lastPrimary == null) {
            return !replicas.isEmpty();
        }
        return recorded.isIntersectedBy(replicas)
                || (replicas.contains(lastPrimary)
                        && 2 * missing <= recorded.voters().size());
    }

    /**
     * Returns whether a replica that has diverged at this position proves that commits were lost. A primary sends only WAL that it has
     * flushed, so no replica can be ahead of an election in which that primary took part, unless its disk was damaged.
     */
    public boolean isContradictedBy(Position diverged) {
        return election != null && election.completeSince() > 0 && diverged.timeline() >= election.completeSince();
    }

    Topology withNextEpoch() {
        return new Topology(epoch + 1, false, lastPrimary, successor, target, recorded, version, election);
    }

    /** @param complete whether the last primary has taken part in the election */
    Topology withPrimary(Replica primary, Position start, boolean complete, Survival survival) {
        Quorum next = Quorum.of(Stream.concat(target.voters().stream(), Stream.of(primary)), survival);
        long since = election == null || election.completeSince() == 0 ? epoch - 1 : election.completeSince();
        return new Topology(
                epoch,
                true,
                primary,
                "",
                next,
                isNew() ? next : recorded.covering(next),
                version + 1,
                new Election(start, complete ? since : 0));
    }

    public Topology withSuccessor(String node) {
        return new Topology(epoch, elected, lastPrimary, node, target, recorded, version, election);
    }

    Topology withTarget(Quorum next) {
        return new Topology(
                epoch, elected, lastPrimary, successor, next, recorded.covering(next), version + 1, election);
    }

    public Topology withTargetRecorded() {
        return new Topology(epoch, elected, lastPrimary, successor, target, target, version, election);
    }

    /** Gives up the commits that this replica lacks. */
    public Topology forcedTo(Replica survivor, Survival survival) {
        Quorum alone = Quorum.of(Stream.of(survivor), survival);
        return new Topology(epoch + 1, false, survivor, "", alone, alone, version + 1, null);
    }
}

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
 */
public record Topology(
        long epoch,
        boolean elected,
        @Nullable Replica lastPrimary,
        String successor,
        Quorum target,
        Quorum recorded,
        long version) {
    /** @param timeline the newest one that the initial data may have */
    public static Topology after(long timeline) {
        Quorum none = new Quorum(List.of(), 1);
        return new Topology(timeline + 1, false, null, "", none, none, 0);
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

    /** Returns whether one of these has each acknowledged commit, and no primary can commit without them. */
    boolean isDecidedBy(Collection<Replica> replicas) {
        return lastPrimary == null
                ? !replicas.isEmpty()
                : replicas.contains(lastPrimary) || recorded.isIntersectedBy(replicas);
    }

    Topology withNextEpoch() {
        return new Topology(epoch + 1, false, lastPrimary, successor, target, recorded, version);
    }

    Topology withPrimary(Replica primary, Survival survival) {
        Quorum next = Quorum.of(Stream.concat(target.voters().stream(), Stream.of(primary)), survival);
        return new Topology(epoch, true, primary, "", next, isNew() ? next : recorded.covering(next), version + 1);
    }

    public Topology withSuccessor(String node) {
        return new Topology(epoch, elected, lastPrimary, node, target, recorded, version);
    }

    Topology withTarget(Quorum next) {
        return new Topology(epoch, elected, lastPrimary, successor, next, recorded.covering(next), version + 1);
    }

    public Topology withTargetRecorded() {
        return new Topology(epoch, elected, lastPrimary, successor, target, target, version);
    }

    /** Gives up the commits that this replica lacks. */
    public Topology forcedTo(Replica survivor, Survival survival) {
        Quorum alone = Quorum.of(Stream.of(survivor), survival);
        return new Topology(epoch + 1, false, survivor, "", alone, alone, version + 1);
    }
}

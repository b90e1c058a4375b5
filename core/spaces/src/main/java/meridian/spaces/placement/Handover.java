package meridian.spaces.placement;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.List;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.server.Refusal;
import meridian.spaces.GroupStatus;
import meridian.spaces.catalogue.Space;

/**
 * Decides whether a group can do without a member. {@link Placer}, {@code Reconciler} and {@code AcceptorChanges} do the work.
 *
 * @param staying the other members that are not draining
 */
public record Handover(NodeId member, List<NodeId> members, List<Site> staying, Space space, GroupStatus status) {
    /** @throws Refusal if the space needs the member's vote, and cannot give it to another node */
    public void requirePossible() {
        if (!voters().contains(member) || hasMajorityWithout()) {
            return;
        }
        boolean canMoveVote = status.spareVoters() >= 0
                && (space.paxos().isPresent()
                        ? isReplaceable()
                        : (space.survival() == Survival.NODE && !staying.isEmpty())
                                || placement().lack(staying).isEmpty());
        if (!canMoveVote && !status.changesAcceptors()) {
            throw new Refusal(
                    REFUSED,
                    "Space " + space.name() + " would have no majority without " + member
                            + ". Start its voters, add a member that can replace it, or delete the space.");
        }
    }

    public Optional<String> pending() {
        if (voters().isEmpty()) {
            return Optional.of("is not open on all nodes yet");
        }
        if (status.changesAcceptors()) {
            return Optional.of("is copying keys to a new acceptor");
        }
        if (space.paxos().isEmpty() && !members.containsAll(voters())) {
            return Optional.of("is removing a former member");
        }
        if (!voters().contains(member)) {
            return Optional.empty();
        }
        if (isReplaceable()) {
            return Optional.of(status.move().orElse("is adding a voter"));
        }
        return hasMajorityWithout() ? Optional.empty() : Optional.of("still needs the vote of " + member);
    }

    private VoterPlacement placement() {
        return space.placement(status.home().isEmpty() ? space.home() : status.home());
    }

    private boolean isReplaceable() {
        List<Site> others =
                staying.stream().filter(site -> voters().contains(site.node())).toList();
        return space.paxos().isPresent()
                ? staying.stream().anyMatch(site -> placement().fits(site, others))
                : others.size() < placement().voters(staying).size();
    }

    /** The member stops when it is removed from the cluster, which is before the space can take its vote away. */
    private boolean hasMajorityWithout() {
        return status.nodes(each -> each.voter() && each.ready() && !each.node().equals(member.name()))
                        .size()
                > voters().size() / 2;
    }

    private List<NodeId> voters() {
        return status.nodes(GroupStatus.Replica::voter).stream()
                .map(NodeId::new)
                .toList();
    }
}

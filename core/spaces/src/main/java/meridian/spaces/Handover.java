package meridian.spaces;

import java.util.List;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.protocol.ReplicaStatus;
import meridian.protocol.SpaceStatus;
import meridian.server.Refusal;

/**
 * Decides whether a space can do without a draining member. {@link Reconciler} and {@link AcceptorChanges} do the work.
 *
 * @param staying the members that are not draining
 */
record Handover(NodeId member, List<NodeId> members, List<Site> staying) {
    /** @throws Refusal if it has no majority without the member, and no other can replace it */
    Optional<String> pending(Space space, SpaceStatus status) {
        return reason(space, status).map(reason -> space.name() + " " + reason);
    }

    private Optional<String> reason(Space space, SpaceStatus status) {
        List<ReplicaStatus> voters = status.getReplicasList().stream()
                .filter(ReplicaStatus::getVoter)
                .toList();
        if (voters.isEmpty()) {
            return Optional.of("is not open on all nodes yet");
        }
        if (status.getPaxos().getJoint()) {
            return Optional.of("is copying keys to a new acceptor");
        }
        if (space.paxos().isEmpty() && !members.containsAll(nodes(voters))) {
            return Optional.of("is removing a former member");
        }
        if (!nodes(voters).contains(member)) {
            return Optional.empty();
        }
        List<Site> others = staying.stream()
                .filter(site -> nodes(voters).contains(site.node()))
                .toList();
        VoterPlacement placement = new VoterPlacement(space.home(), space.survival());
        boolean replaceable = space.paxos().isPresent()
                ? staying.stream().anyMatch(site -> placement.fits(site, others))
                : others.size() < placement.voters(staying).size();
        if (replaceable) {
            return Optional.of("is adding a voter");
        }
        long ready = voters.stream()
                .filter(each -> each.getReady() && !each.getNode().equals(member.name()))
                .count();
        if (ready <= (space.paxos().isPresent() ? voters.size() : others.size()) / 2) {
            throw new Refusal("Space " + space.name() + " would have no majority without " + member
                    + ". Start its other voters, add a member that can replace it, or delete the space.");
        }
        return Optional.empty();
    }

    private static List<NodeId> nodes(List<ReplicaStatus> replicas) {
        return replicas.stream().map(each -> new NodeId(each.getNode())).toList();
    }
}

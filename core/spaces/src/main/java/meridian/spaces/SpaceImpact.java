package meridian.spaces;

import meridian.component.Impact;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;
import meridian.protocol.ReplicaStatus;
import meridian.protocol.SpaceStatus;

/** The impact of a region's failure on a space: that on its worst shard. */
final class SpaceImpact {
    private SpaceImpact() {}

    static ResourceImpact of(SpaceStatus space) {
        String name = space.getName();
        return new ResourceImpact(
                "space " + name,
                user -> Spaces.isVisible(name, user),
                failure -> Impact.worst(SpaceHealthText.groups(space).stream().map(group -> of(group, failure))));
    }

    private static Impact of(SpaceStatus group, RegionFailure failure) {
        if (group.getPaxos().getJoint()) {
            return Impact.unknown("its acceptors are changing");
        }
        // In a Paxos space only the acceptors have data.
        Impact impact = failure.ofMajority(
                SpaceHealthText.nodes(group, ReplicaStatus::getVoter),
                SpaceHealthText.nodes(group, each -> each.getReady() && (each.getVoter() || !group.hasPaxos())));
        return impact.and(Impact.unknown("it has no leader")
                .when(!group.hasPaxos() && group.getLeader().isEmpty()));
    }
}

package meridian.spaces;

import meridian.component.Impact;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;

/** The impact of a region's failure on a space: that on its worst shard. */
final class SpaceImpact {
    private SpaceImpact() {}

    static ResourceImpact of(SpaceStatus space) {
        String name = space.name();
        return new ResourceImpact(
                "space " + name,
                user -> Spaces.isVisible(name, user),
                failure -> Impact.worst(space.groups().stream().map(group -> of(group, failure))));
    }

    private static Impact of(GroupStatus group, RegionFailure failure) {
        if (group.changesAcceptors()) {
            return Impact.unknown("its acceptors are changing");
        }
        boolean isRaft = group.paxos() == null;
        // In a Paxos space only the acceptors have data.
        Impact impact = failure.ofMajority(
                group.nodes(GroupStatus.Replica::voter), group.nodes(each -> each.ready() && (each.voter() || isRaft)));
        return impact.and(
                Impact.unknown("it has no leader").when(isRaft && group.leader().isEmpty()));
    }
}

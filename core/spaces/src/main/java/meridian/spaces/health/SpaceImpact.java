package meridian.spaces.health;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.KeyRange;
import meridian.component.Impact;
import meridian.component.RegionFailure;
import meridian.component.ResourceImpact;
import meridian.spaces.GroupStatus;
import meridian.spaces.Restriction;
import meridian.spaces.SpaceStatus;
import meridian.spaces.Spaces;

/** The impact of a region's failure on a space: that on its worst shard. */
public final class SpaceImpact {
    private SpaceImpact() {}

    static ResourceImpact of(SpaceStatus space) {
        String name = space.name();
        return new ResourceImpact(
                "space " + name,
                user -> Spaces.isVisible(name, user),
                failure -> Impact.worst(space.groups().stream().map(group -> of(group, failure))));
    }

    /** The shards with the rows of another resource are listed as {@code rows of ID}, since only that resource depends on them. */
    public static Stream<ResourceImpact> of(SpaceStatus space, List<Restriction> restrictions) {
        ResourceImpact whole = of(space);
        if (restrictions.stream().allMatch(each -> each.covers(KeyRange.ALL))) {
            return Stream.of(whole);
        }
        return space.shards().stream()
                .collect(Collectors.groupingBy(shard -> restrictions.stream()
                        .filter(each -> each.range().contains(shard.start()))
                        .map(each -> "rows of " + each.resource())
                        .findFirst()
                        .orElse(whole.name())))
                .entrySet()
                .stream()
                .map(each -> new ResourceImpact(
                        each.getKey(),
                        whole.visibleTo(),
                        failure -> Impact.worst(each.getValue().stream().map(shard -> of(shard.group(), failure)))));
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

package meridian.component;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.component.Impact.Loss;

/** The assumed failure of one region or one node, in addition to the members that are down. Nodes are identified by name. */
public final class RegionFailure {
    private final String region;
    private final Set<String> failed = new HashSet<>();
    private final Set<String> survivors = new HashSet<>();
    private final Map<String, ResourceImpact> resources = new HashMap<>();
    private final Predicate<ResourceImpact> visible;

    /** @param visible whether a reason may name this dependency */
    public RegionFailure(
            String region,
            List<ClusterMember> members,
            List<ResourceImpact> resources,
            Predicate<ResourceImpact> visible) {
        this(region, member -> member.site().region().equals(region), members, resources, visible);
    }

    /** Its {@link #region} is empty. */
    public static RegionFailure ofNodes(
            Set<NodeId> nodes, List<ClusterMember> members, List<ResourceImpact> resources) {
        return new RegionFailure("", member -> nodes.contains(member.node()), members, resources, _ -> false);
    }

    private RegionFailure(
            String region,
            Predicate<ClusterMember> fails,
            List<ClusterMember> members,
            List<ResourceImpact> resources,
            Predicate<ResourceImpact> visible) {
        this.region = region;
        this.visible = visible;
        resources.forEach(each -> this.resources.put(each.name(), each));
        for (ClusterMember member : members) {
            if (fails.test(member)) {
                failed.add(member.node().name());
            } else if (member.isAlive()) {
                survivors.add(member.node().name());
            }
        }
    }

    public String region() {
        return region;
    }

    public boolean includes(String node) {
        return failed.contains(node);
    }

    /** Whether the node is up, and does not fail. */
    public boolean spares(String node) {
        return survivors.contains(node);
    }

    /** As {@link #ofQuorum}, for a majority of the voters. */
    public Impact ofMajority(Collection<String> voters, Collection<String> ready) {
        return ofQuorum(voters, voters.size() / 2 + 1, ready);
    }

    /**
     * @param needed so many voters acknowledge a write
     * @param ready the replicas that respond and have caught up, including those that do not vote
     */
    public Impact ofQuorum(Collection<String> voters, int needed, Collection<String> ready) {
        if (voters.isEmpty()) {
            return Impact.unknown("its replicas are not known");
        }
        List<String> left = ready.stream().filter(this::spares).toList();
        if (left.isEmpty()) {
            return failed.containsAll(voters)
                    ? Impact.stops("no replica is left").with(Loss.DATA)
                    : Impact.stops("no replica in another region is ready").with(Loss.UNKNOWN);
        }
        long votes = voters.stream().filter(left::contains).count();
        return Impact.stops("writes need " + needed + " of " + Formats.count(voters.size(), "voter") + ", with " + votes
                        + " left")
                .when(votes < needed)
                .and(Impact.loses(Loss.RECENT_WRITES, "writes wait for no other region")
                        .when(voters.stream().filter(this::includes).count() >= needed));
    }

    /** The impact on a resource that is unavailable without this one. */
    public Impact needs(String resource) {
        Impact impact = storedIn(resource).with(Loss.NONE);
        return impact.when(!impact.isNone());
    }

    /** As {@link #needs}, and it also shares the loss. */
    public Impact storedIn(String resource) {
        ResourceImpact found = resources.get(resource);
        if (found == null) {
            return Impact.unknown("a dependency was not checked");
        }
        Impact impact = found.impact().apply(this);
        String reason = "depends on " + (visible.test(found) ? resource : "another resource");
        return new Impact(impact.availability(), impact.loss(), List.of(reason)).when(!impact.isNone());
    }
}

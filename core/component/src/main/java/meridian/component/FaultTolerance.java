package meridian.component;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import meridian.cluster.ClusterMember;

/**
 * Whether all resources would stay available if one more node or region failed. It names no resource, so every user may see it.
 *
 * @param nodes the worst impact of each running node's failure
 * @param regions the same for each region
 */
public record FaultTolerance(Map<String, Impact.Availability> nodes, Map<String, Impact.Availability> regions) {
    public static final FaultTolerance NOT_CHECKED = new FaultTolerance(Map.of(), Map.of());

    /** The node offers it once its components have started. */
    public interface Survey {
        /** Asks all components, which takes up to a few seconds. */
        CompletableFuture<FaultTolerance> take();
    }

    /** A resource that is unavailable already does not count. */
    public static FaultTolerance of(List<ClusterMember> members, List<ResourceImpact> resources) {
        RegionFailure none = RegionFailure.ofNodes(Set.of(), members, resources);
        List<ResourceImpact> available = resources.stream()
                .filter(each -> each.impact().apply(none).availability() != Impact.Availability.STOPS)
                .toList();
        FaultTolerance result = new FaultTolerance(new TreeMap<>(), new TreeMap<>());
        for (ClusterMember member : members) {
            if (member.isAlive()) {
                result.nodes.put(
                        member.node().name(),
                        worst(available, RegionFailure.ofNodes(Set.of(member.node()), members, resources)));
                result.regions.computeIfAbsent(
                        member.site().region(),
                        region -> worst(available, new RegionFailure(region, members, resources, _ -> false)));
            }
        }
        return result;
    }

    private static Impact.Availability worst(List<ResourceImpact> resources, RegionFailure failure) {
        return Impact.worst(resources.stream().map(each -> each.impact().apply(failure)))
                .availability();
    }
}

package meridian.cache.cluster;

import java.util.List;
import java.util.function.Supplier;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Residency;

/**
 * Tells the caches of a node apart: the shared one, and one for each application with a residency.
 *
 * @param suffix of the names of its services, jobs and rows; empty for the shared cache
 */
public record CacheScope(String suffix, Supplier<Residency> residency, CacheMemory memory) {
    /** Returns the cluster's members, with those outside its residency as draining. */
    List<ClusterMember> members(Cluster cluster) {
        return residency.get().applyTo(cluster.members());
    }
}

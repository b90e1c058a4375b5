package meridian.files.chunk;

import java.util.List;
import meridian.base.NodeId;
import meridian.cluster.Placement;
import meridian.cluster.Site;

/**
 * Replica placement for blobs.
 *
 * @param sites the members that are not draining, in order of preference
 * @param home the region for all replicas, as far as it has nodes; empty for one replica in each of three regions
 */
public record ChunkPlacement(List<Site> sites, String home) {
    public static final int REPLICAS = 3;

    /** @param having current replicas, kept if they are among the sites */
    List<Site> fill(List<NodeId> having) {
        List<Site> existing = having.stream()
                .flatMap(node -> sites.stream().filter(site -> site.node().equals(node)))
                .toList();
        return home.isEmpty()
                ? Placement.spread(existing, sites, REPLICAS)
                : Placement.within(home, existing, sites, REPLICAS);
    }

    public boolean hasRegion(String region) {
        return sites.stream().anyMatch(site -> site.region().equals(region));
    }

    /** The failure that writes acknowledged from now on survive. */
    public String survives() {
        List<Site> nodes = fill(List.of());
        if (nodes.size() < REPLICAS) {
            return "no loss";
        }
        boolean apart = nodes.stream().map(Site::region).distinct().count() == REPLICAS
                && (home.isEmpty() || sites.size() == REPLICAS);
        if (apart) {
            return "any region";
        }
        return home.isEmpty() ? "any node" : "any node, but not " + home;
    }
}

package meridian.files.chunk;

import java.util.List;
import meridian.base.NodeId;
import meridian.cluster.Placement;
import meridian.cluster.Site;

/**
 * Which nodes get a blob.
 *
 * @param sites of the members that are not draining, in the order of preference
 * @param home the region that is to have all replicas, as far as it has nodes; empty for one in each of three regions
 */
public record ChunkPlacement(List<Site> sites, String home) {
    public static final int COPIES = 3;

    /** @param having stay, if they are among the sites */
    List<Site> fill(List<NodeId> having) {
        List<Site> existing = having.stream()
                .flatMap(node -> sites.stream().filter(site -> site.node().equals(node)))
                .toList();
        return home.isEmpty()
                ? Placement.spread(existing, sites, COPIES)
                : Placement.within(home, existing, sites, COPIES);
    }

    public boolean hasRegion(String region) {
        return sites.stream().anyMatch(site -> site.region().equals(region));
    }

    /** What can be lost without losing anything that is acknowledged from now on. */
    public String survives() {
        List<Site> nodes = fill(List.of());
        if (nodes.size() < COPIES) {
            return "no loss";
        }
        boolean apart = nodes.stream().map(Site::region).distinct().count() == COPIES
                && (home.isEmpty() || sites.size() == COPIES);
        if (apart) {
            return "any region";
        }
        return home.isEmpty() ? "any node" : "any node, but not " + home;
    }
}

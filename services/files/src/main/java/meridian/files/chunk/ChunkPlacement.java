package meridian.files.chunk;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import meridian.base.NodeId;
import meridian.cluster.Placement;
import meridian.cluster.Site;
import meridian.component.Impact;
import meridian.component.RegionFailure;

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

    /** For the stored chunks that have the fewest replicas left, and for new ones, which prefer live nodes. */
    public Impact impactOf(RegionFailure failure) {
        List<String> stored = preferring(node -> !failure.spares(node));
        List<String> written = preferring(failure::spares);
        if (stored.stream().noneMatch(failure::spares)) {
            return Impact.stops("chunks have no replica left")
                    .with(stored.stream().allMatch(failure::includes) ? Impact.Loss.DATA : Impact.Loss.UNKNOWN);
        }
        return Impact.stops("uploads need a majority of their replicas")
                .when(written.stream().filter(failure::spares).count() <= written.size() / 2)
                .and(Impact.loses(Impact.Loss.RECENT_WRITES, "uploads wait for no other region")
                        .when(stored.stream().filter(failure::includes).count() > stored.size() / 2));
    }

    private List<String> preferring(Predicate<String> first) {
        List<Site> ordered = sites.stream()
                .sorted(Comparator.comparing(site -> !first.test(site.node().name())))
                .toList();
        return new ChunkPlacement(ordered, home)
                .fill(List.of()).stream().map(site -> site.node().name()).toList();
    }

    /** The failure that writes acknowledged from now on survive. */
    public String survives() {
        List<Site> nodes = fill(List.of());
        if (nodes.size() < REPLICAS) {
            return "no failure";
        }
        boolean apart = nodes.stream().map(Site::region).distinct().count() == REPLICAS
                && (home.isEmpty() || sites.size() == REPLICAS);
        if (apart) {
            return "any region";
        }
        return home.isEmpty() ? "any node" : "any node, but not " + home;
    }
}

package meridian.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Chooses nodes for replicas: in as many regions as possible, and within a region in as many zones as possible. */
public final class Placement {
    private Placement() {}

    /**
     * @param existing kept, and first in the result
     * @param candidates in order of preference, which breaks ties
     * @param count number of replicas; the result has fewer if the candidates run out
     */
    public static List<Site> spread(List<Site> existing, List<Site> candidates, int count) {
        List<Site> chosen = new ArrayList<>(existing);
        List<Site> left = new ArrayList<>(candidates);
        left.removeIf(site -> existing.stream().anyMatch(each -> each.node().equals(site.node())));

        while (chosen.size() < count && !left.isEmpty()) {
            Map<String, Long> regions = count(chosen, Site::region);
            Map<String, Long> zones = count(chosen, Site::failureDomain);
            Comparator<Site> crowding = Comparator.<Site>comparingLong(site -> regions.getOrDefault(site.region(), 0L))
                    .thenComparingLong(site -> zones.getOrDefault(site.failureDomain(), 0L));
            chosen.add(Collections.min(left, crowding));
            left.remove(chosen.getLast());
        }
        return chosen;
    }

    /** Chooses nodes like {@link #spread}, but uses other regions only if this one has too few. */
    public static List<Site> within(String region, List<Site> existing, List<Site> candidates, int count) {
        List<Site> inside =
                candidates.stream().filter(site -> site.region().equals(region)).toList();
        return spread(spread(existing, inside, count), candidates, count);
    }

    private static Map<String, Long> count(List<Site> sites, Function<Site, String> domain) {
        return sites.stream().collect(Collectors.groupingBy(domain, Collectors.counting()));
    }
}

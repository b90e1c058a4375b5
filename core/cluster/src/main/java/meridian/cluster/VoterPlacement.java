package meridian.cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which nodes vote in a group.
 *
 * @param copies the number of voters; 0 for as many as suit the nodes
 */
public record VoterPlacement(String home, Survival survival, int copies, Residency residency) {
    public static final int DOMAINS = 3;

    public VoterPlacement(String home, Survival survival) {
        this(home, survival, 0);
    }

    public VoterPlacement(String home, Survival survival, int copies) {
        this(home, survival, copies, Residency.ANYWHERE);
    }

    public VoterPlacement within(Residency allowed) {
        return new VoterPlacement(home, survival, copies, allowed);
    }

    /** Describes the missing nodes; empty if the space can be placed as requested. */
    public Optional<String> lack(List<Site> sites) {
        if (!residency.allows(home)) {
            return Optional.of(
                    "its home " + home + " is not in its residency: give it a home in " + residency.describe());
        }
        if (survival == Survival.REGION
                && residency.restricts()
                && residency.regions().size() < DOMAINS) {
            return Optional.of("surviving the loss of a region requires 3 regions, but its residency allows only "
                    + residency.describe() + ": allow more regions, or let it survive zone or none");
        }
        return lackAmong(residency.allowed(sites));
    }

    private Optional<String> lackAmong(List<Site> sites) {
        List<String> regions =
                sites.stream().map(Site::region).distinct().sorted().toList();
        if (!regions.contains(home)) {
            return Optional.of("no node is in " + home + ": the regions are " + String.join(", ", regions));
        }
        int zones = onePerZone(in(home, sites)).size();
        if (survival == Survival.ZONE && zones < DOMAINS) {
            return Optional.of("to survive a zone, " + home + " needs nodes in 3 zones, and has " + zones + ": add "
                    + (zones == 1 ? "nodes in two more" : "a node in another one"));
        }
        if (survival == Survival.REGION && regions.size() < DOMAINS) {
            return Optional.of("surviving the loss of a region requires 3 regions, but nodes are only in "
                    + String.join(" and ", regions) + ": add one node in "
                    + (regions.size() == 1 ? "each of two more regions" : "a third region"));
        }
        if (copies > DOMAINS && voters(sites).size() < copies) {
            return Optional.of(copies + " copies require as many nodes, at most two of them in one "
                    + (survival == Survival.ZONE ? "zone of " + home : "of three regions"));
        }
        return Optional.empty();
    }

    /**
     * The best placement that these nodes allow.
     *
     * @param all in order of preference
     */
    public List<Site> voters(List<Site> all) {
        List<Site> sites = residency.allowed(all);
        List<Site> chosen = switch (survival) {
            case NONE -> in(home, sites).stream().limit(1).toList();
            case ZONE -> overZones(in(home, sites));
            case NODE -> Placement.spread(in(home, sites).stream().limit(1).toList(), sites, DOMAINS);
            case REGION -> overRegions(sites);
        };
        return chosen.isEmpty() ? sites.stream().limit(1).toList() : chosen;
    }

    /** Whether a result of {@link #voters} meets the survival goal. */
    public boolean isMetBy(List<Site> voters) {
        return switch (survival) {
            case NONE, ZONE -> lack(voters).isEmpty();
            case NODE, REGION -> voters.size() >= Math.max(DOMAINS, copies);
        };
    }

    /** Whether the site can be an acceptor alongside these. */
    public boolean fits(Site site, List<Site> others) {
        if (!residency.allows(site)) {
            return false;
        }
        if (survival == Survival.NODE) {
            return !others.contains(site);
        }
        return survival == Survival.REGION
                ? in(site.region(), others).isEmpty()
                : site.region().equals(home)
                        && others.stream()
                                .noneMatch(each -> each.failureDomain().equals(site.failureDomain()));
    }

    private List<Site> overZones(List<Site> sites) {
        List<Site> firsts = onePerZone(sites);
        List<Site> seconds = onePerZone(sites.stream()
                .filter(site -> copies > DOMAINS && !firsts.contains(site))
                .toList());
        return Stream.concat(firsts.stream(), seconds.stream())
                .limit(Math.max(DOMAINS, copies))
                .toList();
    }

    /** 2 + 2 + 1, so that the leader stays at home when a node fails; else 1 + 1 + 1. No region has half of the votes. */
    private List<Site> overRegions(List<Site> sites) {
        List<List<Site>> regions = Stream.concat(Stream.of(home), sites.stream().map(Site::region))
                .distinct()
                .map(region -> Placement.spread(List.of(), in(region, sites), 2))
                .filter(nodes -> !nodes.isEmpty())
                .limit(DOMAINS)
                .toList();
        List<Site> seconds = regions.stream()
                .filter(nodes -> nodes.size() > 1)
                .map(nodes -> nodes.get(1))
                .limit(2)
                .toList();
        List<Site> voters = new ArrayList<>(regions.stream().map(List::getFirst).toList());
        if (regions.size() == DOMAINS && seconds.size() == 2 && copies != DOMAINS) {
            voters.addAll(seconds);
        }
        return voters;
    }

    private static List<Site> in(String region, List<Site> sites) {
        return sites.stream().filter(site -> site.region().equals(region)).toList();
    }

    private static List<Site> onePerZone(List<Site> sites) {
        Set<String> seen = new HashSet<>();
        return sites.stream().filter(site -> seen.add(site.failureDomain())).toList();
    }
}

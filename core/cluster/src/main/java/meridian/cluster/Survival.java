package meridian.cluster;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The survival goal of a resource. */
public enum Survival {
    /** One voter. */
    NONE,
    /** Three voters, as far apart as can be; fewer only until there are three nodes. The default on one node, and for internal and restored spaces. */
    NODE,
    /** Three voters in its home region, each in another zone. */
    ZONE,
    /** Voters in three regions. */
    REGION;

    public static Survival parse(String word) {
        return Arrays.stream(values())
                .filter(each -> each.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("a space survives region, zone or none"));
    }

    /** Never {@link #NONE}: a resource keeps a single replica in a growing cluster only if its owner asks for that. */
    public static Survival defaultFor(List<Site> members) {
        if (members.size() == 1) {
            return NODE;
        }
        long regions = members.stream()
                .map(Site::region)
                .filter(region -> !region.isEmpty())
                .distinct()
                .count();
        return regions < VoterPlacement.DOMAINS ? ZONE : REGION;
    }

    /** Returns the default within a residency. A single allowed node in a larger cluster is no reason to keep one replica unasked. */
    public static Survival defaultFor(List<Site> members, Residency residency) {
        Survival best = defaultFor(residency.allowed(members));
        return best == NODE && members.size() > 1 ? ZONE : best;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}

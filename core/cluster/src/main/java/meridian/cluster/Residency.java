package meridian.cluster;

import java.util.List;
import java.util.Optional;

/**
 * Says in which regions a resource's content may be stored.
 *
 * @param regions empty if all are allowed
 * @param strict whether a node in another region refuses clients instead of forwarding their requests
 * @param exports the ids of less restricted resources that the content may flow into; one that ends with {@code *} is a prefix
 */
public record Residency(List<String> regions, boolean strict, List<ResourceId> exports) {
    public static final Residency ANYWHERE = in(List.of());

    public Residency {
        regions = regions.stream().distinct().sorted().toList();
        exports = exports.stream().distinct().sorted().toList();
    }

    public static Residency in(List<String> regions) {
        return new Residency(regions, false, List.of());
    }

    public boolean restricts() {
        return !regions.isEmpty();
    }

    public boolean allows(String region) {
        return regions.isEmpty() || regions.contains(region);
    }

    public boolean allows(Site site) {
        return allows(site.region());
    }

    /** Returns whether the other one allows every region that this one allows. */
    public boolean isWithin(Residency other) {
        return !other.restricts() || (restricts() && other.regions.containsAll(regions));
    }

    public List<Site> allowed(List<Site> sites) {
        return restricts() ? sites.stream().filter(this::allows).toList() : sites;
    }

    /** Returns the preferred region if it is allowed, and otherwise the first allowed one. */
    public String home(String preferred) {
        return allows(preferred) ? preferred : regions.getFirst();
    }

    /** Marks the members in other regions as draining, so that they get no new replicas and hand over those that they have. */
    public List<ClusterMember> applyTo(List<ClusterMember> members) {
        return members.stream()
                .map(each -> allows(each.site())
                        ? each
                        : new ClusterMember(each.site(), each.liveness(), true, each.roundTrip()))
                .toList();
    }

    /** Returns what both allow, or nothing if they have no region in common. */
    public Optional<Residency> intersect(Residency other) {
        if (!restricts() || !other.restricts()) {
            return Optional.of(restricts() ? this : other);
        }
        return Optional.of(new Residency(
                        regions.stream().filter(other::allows).toList(),
                        strict || other.strict,
                        exports.stream().filter(other.exports::contains).toList()))
                .filter(Residency::restricts);
    }

    /** Returns the regions for a message. */
    public String describe() {
        return restricts() ? String.join(", ", regions) : "anywhere";
    }
}

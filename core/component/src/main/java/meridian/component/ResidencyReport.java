package meridian.component;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.Site;
import meridian.command.ApiCall;

/**
 * Says where a resource is stored now, and whether that complies with its residency.
 *
 * @param resource its id, such as {@code topics/orders}
 * @param storedIn the regions of the nodes that have responded and store content of it
 * @param reason which nodes outside the residency store content, or could not be checked
 */
public record ResidencyReport(
        ResourceId resource, Residency residency, List<String> storedIn, Compliance complies, String reason) {
    public static final ApiCall<ApiCall.None, ResidencyReport[]> CALL = ApiCall.of(
            "GET regions/residency",
            "Asks all nodes what they store, and compares that with the residencies.",
            ResidencyReport[].class);

    public enum Compliance {
        YES,
        NO,
        UNKNOWN
    }

    /** @param stored for each node that has responded, the components that store each resource there */
    public static List<ResidencyReport> of(
            ResidencyTable table, List<Site> members, Map<NodeId, Map<ResourceId, Set<String>>> stored) {
        return Stream.concat(
                        table.restricted().stream(), stored.values().stream().flatMap(each -> each.keySet().stream()))
                .distinct()
                .sorted()
                .map(id -> of(id, table.of(id), members, stored))
                .toList();
    }

    private static ResidencyReport of(
            ResourceId id, Residency residency, List<Site> members, Map<NodeId, Map<ResourceId, Set<String>>> stored) {
        Set<String> regions = new TreeSet<>();
        List<String> outside = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (Site site : members) {
            Set<String> components = stored.getOrDefault(site.node(), Map.of()).getOrDefault(id, Set.of());
            if (!components.isEmpty()) {
                regions.add(site.region());
            }
            if (!residency.allows(site) && !components.isEmpty()) {
                outside.add(site.node() + " (" + String.join(", ", new TreeSet<>(components)) + ")");
            } else if (!residency.allows(site) && !stored.containsKey(site.node())) {
                silent.add(site.node().name());
            }
        }
        if (!outside.isEmpty()) {
            return new ResidencyReport(
                    id, residency, List.copyOf(regions), Compliance.NO, "still stored on " + Formats.list(outside));
        }
        return silent.isEmpty()
                ? new ResidencyReport(id, residency, List.copyOf(regions), Compliance.YES, "")
                : new ResidencyReport(
                        id,
                        residency,
                        List.copyOf(regions),
                        Compliance.UNKNOWN,
                        Formats.list(silent) + " could not be checked");
    }
}

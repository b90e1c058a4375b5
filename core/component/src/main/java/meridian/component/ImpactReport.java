package meridian.component;

import java.util.List;
import meridian.command.ApiCall;
import meridian.command.ClusterConnection;

/** The impact of each region's failure on the resources that a user may see. Empty in a cluster of one region. */
public record ImpactReport(List<Group> groups) {
    public static final String COMPONENT = "regions";
    public static final ApiCall<ApiCall.None, ImpactReport> CALL = ApiCall.of(
            "GET regions/impact",
            "Reports what the failure of each region would do to the resources that you may see.",
            ImpactReport.class);

    /** The resources on which the failure of a region has the same impact. */
    public record Group(String region, Impact impact, List<String> resources) {}

    /** Reports the impact as unknown if the request fails. */
    public static ImpactReport fetch(ClusterConnection cluster, List<String> regions) {
        try {
            return regions.size() < 2 ? new ImpactReport(List.of()) : CALL.send(cluster);
        } catch (RuntimeException _) {
            return unknown(regions, "the node sent no report: it may be busy");
        }
    }

    public static ImpactReport unknown(List<String> regions, String reason) {
        return new ImpactReport(regions.stream()
                .map(region -> new Group(region, Impact.unknown(reason), List.of("all resources")))
                .toList());
    }
}

package meridian.edge.proxy;

import java.util.Map;
import java.util.stream.Stream;
import meridian.cluster.Residencies;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.edge.route.RouteConfig;

/** Finds the residencies of what a route serves. A gateway outside one of them neither caches nor logs its requests. */
public final class RouteResidency {
    private static final ResourceId COLLECTOR = ResourceType.ENDPOINT.id("tracing");

    private final Residencies residencies;
    private volatile Map<String, String> applications = Map.of();

    public RouteResidency(Residencies residencies) {
        this.residencies = residencies;
    }

    /** Sets the applications that define services of the gateway, by the names of those. */
    public void setApplications(Map<String, String> byService) {
        applications = Map.copyOf(byService);
    }

    /** Returns the ids of the resources whose content the route serves. */
    public Stream<ResourceId> resourcesOf(RouteConfig route) {
        return Stream.concat(
                route.bucket().map(ResourceType.BUCKET::id).stream(),
                route.services()
                        .map(service -> applications.containsKey(service)
                                ? ResourceType.APPLICATION.id(applications.get(service))
                                : ResourceType.SERVICE.id(service)));
    }

    boolean mayStore(RouteConfig route) {
        return residencies.table().entries().isEmpty() || resourcesOf(route).allMatch(residencies::allowsHere);
    }

    /** The collector of {@code tracing.endpoint} may be in any region. */
    boolean mayTrace(RouteConfig route) {
        ResidencyTable table = residencies.table();
        return resourcesOf(route)
                .allMatch(id -> table.exportRefusal(id, COLLECTOR).isEmpty());
    }

    boolean mayServe(RouteConfig route) {
        return mayStore(route)
                || resourcesOf(route)
                        .allMatch(id -> residencies.strictRefusal(id).isEmpty());
    }
}

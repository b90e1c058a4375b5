package meridian.edge.proxy;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import meridian.edge.guard.Guard;
import meridian.edge.request.Request;
import meridian.edge.route.Route;
import meridian.edge.route.Router;
import meridian.edge.service.Service;
import meridian.edge.socket.OriginTls;
import meridian.edge.telemetry.RequestObserver;
import meridian.server.trace.Tracer;
import org.jspecify.annotations.Nullable;

/**
 * Snapshot of one configuration for request handling. Requests in flight keep their snapshot after a reload.
 *
 * @param guard for all routes
 * @param guards for each route
 * @param services all that routes refer to
 * @param security for services with upstream TLS
 */
public record ConfigSnapshot(
        HttpConfig http,
        ForwardedHeaders forwarded,
        Guard guard,
        Router router,
        Function<Route, Guard> guards,
        Map<String, Service> services,
        Map<String, OriginTls> security,
        RequestObserver observer,
        Optional<Tracer> tracer) {
    @Nullable
    RouteMatch find(Request request) {
        Route route = router.find(request);
        return route == null ? null : new RouteMatch(route, guards.apply(route));
    }

    Service service(String name) {
        return Objects.requireNonNull(services.get(name), "the configuration was checked for names without a service");
    }
}

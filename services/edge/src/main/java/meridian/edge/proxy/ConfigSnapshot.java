package meridian.edge.proxy;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.component.Subjects;
import meridian.component.Telemetry;
import meridian.edge.cache.HttpCache;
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
 * @param cache present if a route has one
 * @param tiers present if requests may go through the gateways of other nodes
 * @param cacheName the gateway's name in Cache-Status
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
        Optional<Tracer> tracer,
        Optional<Telemetry> telemetry,
        Optional<RouteResidency> residency,
        List<BuiltInHandler> builtIns,
        Optional<HttpCache> cache,
        Optional<Tiers> tiers,
        Optional<Subjects> subjects,
        String cacheName,
        Set<String> http3Listeners) {
    @Nullable
    RouteMatch find(Request request) {
        Route route = router.find(request);
        return route == null ? null : new RouteMatch(route, guards.apply(route));
    }

    /** Returns whether this gateway may store the URLs and the responses of the route. */
    boolean mayStore(@Nullable RouteMatch match) {
        return match == null
                || residency.isEmpty()
                || residency.get().mayStore(match.route().config());
    }

    /**
     * Returns whether a span may have the path of a request. Without a tracer, spans go to the application's telemetry.
     */
    boolean mayTracePath(@Nullable RouteMatch match) {
        return tracer.isEmpty()
                || match == null
                || residency.isEmpty()
                || residency.get().mayTrace(match.route().config());
    }

    Service service(String name) {
        return Objects.requireNonNull(services.get(name), "the configuration was checked for names without a service");
    }

    /** The route with this fingerprint. */
    Optional<RouteMatch> find(String fingerprint) {
        return router.withFingerprint(fingerprint).map(route -> new RouteMatch(route, guards.apply(route)));
    }

    /** With the port that the client used, which may be translated on the way (RFC 7838). */
    void advertiseHttp3(Request request, HttpHeaders response) {
        if (http3Listeners.contains(request.listener())) {
            String host = request.headers().get(HttpHeaderNames.HOST, "");
            int colon = host.lastIndexOf(':');
            String port = colon > host.lastIndexOf(']') ? host.substring(colon + 1) : "443";
            response.set(HttpHeaderNames.ALT_SVC, "h3=\":" + port + "\"; ma=86400");
        }
    }
}

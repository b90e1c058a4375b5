package meridian.edge;

import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Address;
import meridian.component.ServiceRoutes;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.Tree;

/** Turns the routes of applications' services into one {@link GatewayFragment}. */
record RoutesOfServices(ApplicationRoutes routes, StoredGateway gateway, GatewayNode node) implements ServiceRoutes {
    static final String LISTENER = "services";

    /** It sorts after the names of applications, whose own routes therefore take precedence. */
    static final String KEY = "~services";

    /** The most specific route comes first. */
    private static final Comparator<ServiceRoutes.Route> ORDER = Comparator.<ServiceRoutes.Route, Boolean>comparing(
                    route -> route.host().isEmpty())
            .thenComparing(route -> route.host().startsWith("*"))
            .thenComparingInt(route -> -route.host().length())
            .thenComparingInt(route -> -route.path().length())
            .thenComparing(ServiceRoutes.Route::toString);

    /**
     * The stored routes. The fields are keys of a {@link GatewayFragment}, so they get its defaults and its limits, and a gateway of version 1.0.0 can read them.
     */
    private record Stored(Map<String, Listener> listeners, Map<String, Upstream> services, List<Rule> routes) {}

    /** @param service omitted for HTTP */
    private record Listener(
            String address,
            String protocol,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String service) {}

    private record Upstream(Discover discover) {}

    private record Discover(String by, String name) {}

    private record Rule(Match match, String service) {}

    /** @param host omitted for all hosts */
    private record Match(
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String host, String path) {}

    private JsonNode stored(List<ServiceRoutes.Route> all) {
        Address listen = routes.hosts().listen();
        Map<String, Upstream> services = new TreeMap<>();
        List<Rule> rules = new ArrayList<>();
        Map<String, Listener> listeners = new TreeMap<>();
        for (ServiceRoutes.Route route : all.stream().sorted(ORDER).toList()) {
            ServiceRoutes.PublishedPort port = route.port();
            if (port == null) {
                listeners.put(LISTENER, new Listener(listen.toString(), "http", ""));
                services.put(route.service(), new Upstream(new Discover("registry", route.service())));
                rules.add(new Rule(new Match(route.host(), route.path() + "/*"), route.service()));
            } else {
                String name = nameOf(port);
                listeners.put(
                        name,
                        new Listener(new Address(listen.host(), port.outer()).toString(), protocolOf(port), name));
                services.put(name, new Upstream(new Discover("registry", route.service() + ":" + port.inner())));
            }
        }
        return Json.tree(new Stored(listeners, services, rules));
    }

    /** Returns the name of its listener, and of that one's service. */
    private static String nameOf(ServiceRoutes.PublishedPort port) {
        return "published-" + protocolOf(port) + "-" + port.outer();
    }

    private static String protocolOf(ServiceRoutes.PublishedPort port) {
        return port.isUdp() ? "udp" : "tcp";
    }

    @Override
    public ServiceRoutes.Route qualify(String application, ServiceRoutes.Route route) {
        return routes.hosts().qualify(application, route);
    }

    @Override
    public void check(List<ServiceRoutes.Route> all) {
        routes.hosts()
                .consoleHost()
                .ifPresent(console -> Refusal.unless(
                        all.stream().noneMatch(route -> route.host().equals(console)),
                        REFUSED,
                        console + " is the name of the console"));
        routes.check(gateway.base(), KEY, all.isEmpty() ? Tree.EMPTY : Tree.ofUntrusted(stored(all)));
    }

    @Override
    public void replace(List<ServiceRoutes.Route> all) {
        String text = all.isEmpty() ? "" : stored(all).toString();
        if (!text.equals(routes.all().getOrDefault(KEY, ""))) {
            routes.store(KEY, text);
        }
    }

    @Override
    public Optional<String> problem() {
        return gateway.problem(routes.all());
    }

    @Override
    public Optional<String> certificateProblem(ServiceRoutes.Route route) {
        return node.certificateOf(route.host())
                .filter(certificate -> certificate.status().expires().isEmpty())
                .map(certificate -> route.host() + " has no certificate yet. "
                        + node.hosts().explain(certificate));
    }

    @Override
    public Optional<String> url(ServiceRoutes.Route route) {
        ServiceRoutes.PublishedPort port = route.port();
        if (port != null) {
            return gateway.listeners().stream()
                    .filter(each -> each.service().equals(Optional.of(nameOf(port))))
                    .findFirst()
                    .map(each -> protocolOf(port) + "://" + each.listener().address());
        }
        // With edge.https, a host that gets no certificate stays on HTTP.
        boolean staysOnHttp = routes.hosts().https().isPresent()
                && node.certificateOf(route.host()).isEmpty();
        return gateway.listeners().stream()
                .filter(each -> !(staysOnHttp && each.listener().usesAcme()))
                .filter(each -> each.protocol() == GatewayListenerConfig.Protocol.HTTP)
                .map(GatewayListenerConfig::listener)
                .max(Comparator.comparing(each -> each.tls().isPresent()))
                .map(listener -> {
                    String host = route.host().isEmpty() ? listener.address().host() : route.host();
                    String address = new Address(host, listener.address().port())
                            .toString()
                            .replaceFirst(":(80|443)$", "");
                    return (listener.tls().isPresent() ? "https://" : "http://")
                            + address
                            + (route.path().isEmpty() ? "/" : route.path());
                });
    }
}

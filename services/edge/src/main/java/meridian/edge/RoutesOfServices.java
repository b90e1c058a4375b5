package meridian.edge;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Address;
import meridian.component.ServiceRoutes;
import meridian.server.Json;
import meridian.server.config.YamlText;

/**
 * Turns the routes of applications' services into one {@link GatewayFragment}.
 *
 * @param listen the address of its listener
 */
record RoutesOfServices(ApplicationRoutes routes, StoredGateway gateway, Address listen) implements ServiceRoutes {
    /** It sorts after the names of applications, whose own routes therefore take precedence. */
    static final String KEY = "~services";

    /** The most specific route comes first. */
    private static final Comparator<ServiceRoutes.Route> ORDER = Comparator.<ServiceRoutes.Route, Boolean>comparing(
                    route -> route.host().isEmpty())
            .thenComparing(route -> route.host().startsWith("*"))
            .thenComparingInt(route -> -route.host().length())
            .thenComparingInt(route -> -route.path().length())
            .thenComparing(ServiceRoutes.Route::toString);

    private String text(List<ServiceRoutes.Route> all) {
        Map<String, Object> services = new TreeMap<>();
        all.forEach(route -> services.put(
                route.service(), Map.of("discover", new TreeMap<>(Map.of("by", "registry", "name", route.service())))));
        return all.isEmpty()
                ? ""
                : YamlText.write(Json.tree(new TreeMap<>(Map.of(
                        "listeners", Map.of("services", Map.of("address", listen.toString())),
                        "services", services,
                        "routes",
                                all.stream()
                                        .sorted(ORDER)
                                        .map(RoutesOfServices::keys)
                                        .toList()))));
    }

    private static Map<String, Object> keys(ServiceRoutes.Route route) {
        Map<String, Object> match = new TreeMap<>(Map.of("path", route.path() + "/*", "host", route.host()));
        match.remove("host", "");
        return new TreeMap<>(Map.of("match", match, "service", route.service()));
    }

    @Override
    public void check(List<ServiceRoutes.Route> all) {
        routes.check(gateway.base(), KEY, YamlText.parseUntrusted(text(all)));
    }

    @Override
    public void replace(List<ServiceRoutes.Route> all) {
        String text = text(all);
        if (!text.equals(routes.all().getOrDefault(KEY, ""))) {
            routes.store(KEY, text);
        }
    }

    @Override
    public Optional<String> problem() {
        return gateway.problem(routes.all());
    }

    @Override
    public Optional<String> url(ServiceRoutes.Route route) {
        return gateway.listeners().stream()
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

package meridian.edge;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.component.GatewayLoad;
import meridian.edge.service.Service;

/** Applies the autoscaler's set of services to the gateway's, which come and go with its configuration. */
final class ScaledServices implements GatewayLoad {
    private Map<String, Service> services = Map.of();
    private Set<String> tracked = Set.of();
    private Consumer<String> onHold = _ -> {};

    synchronized void serve(Map<String, Service> current) {
        services = Map.copyOf(current);
        track(tracked, onHold);
    }

    @Override
    public synchronized void track(Set<String> names, Consumer<String> listener) {
        tracked = Set.copyOf(names);
        onHold = listener;
        services.forEach((name, service) -> {
            if (names.contains(name)) {
                service.track(() -> listener.accept(name));
            } else {
                service.untrack();
            }
        });
    }

    @Override
    public synchronized Optional<GatewayLoad.Counters> counters(String service) {
        return Optional.ofNullable(services.get(service)).flatMap(Service::counters);
    }

    @Override
    public synchronized boolean uses(Address endpoint) {
        return services.values().stream().anyMatch(service -> service.uses(endpoint));
    }

    @Override
    public synchronized Map<Address, GatewayLoad.Responses> responses(Set<Address> endpoints) {
        return services.values().stream()
                .flatMap(Service::responses)
                .filter(each -> endpoints.contains(each.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, GatewayLoad.Responses::plus));
    }

    @Override
    public synchronized Map<String, Map<Address, GatewayLoad.Responses>> responsesByService() {
        Map<String, Map<Address, GatewayLoad.Responses>> all = new HashMap<>();
        services.forEach((name, service) -> all.put(
                name,
                service.responses()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, Map.Entry::getValue, GatewayLoad.Responses::plus))));
        return all;
    }
}

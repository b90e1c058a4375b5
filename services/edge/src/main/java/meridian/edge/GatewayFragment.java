package meridian.edge;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.component.NodeContext;
import meridian.edge.acme.AcmeConfig;
import meridian.edge.route.RouteConfig;
import meridian.edge.service.ServiceConfig;
import meridian.server.config.Checks;
import meridian.server.config.Fields;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.Tree;

/** The part of a gateway's configuration that an application file contributes. */
record GatewayFragment(
        Map<String, GatewayListenerConfig> listeners, Map<String, ServiceConfig> services, List<RouteConfig> routes) {
    static GatewayFragment read(Fields fields) {
        return new GatewayFragment(
                fields.named("listeners", GatewayListenerConfig::read, "Listeners, by names of your choice."),
                fields.named("services", ServiceConfig::read, "Services by name; routes refer to them."),
                fields.groups("routes", RouteConfig::read, "Routes; the first match wins."));
    }

    /**
     * @param fragments by application, or {@link RoutesOfServices#KEY}. Their routes come first, in this order
     * @throws InvalidConfigException if one is invalid or exceeds the limits, or two define the same name
     */
    static GatewayConfig merge(
            Tree base, Map<String, Tree> fragments, StoredLimits limits, ApplicationHosts hosts, NodeContext node) {
        Disk disk = node.environment().disk();
        GatewayConfig own = limits.read(base, disk, GatewayConfig::read);
        GatewayFragment ofKey = new GatewayFragment(own.listeners(), own.services(), own.routes());
        GatewayFragment all = new GatewayFragment(Map.of(), Map.of(), List.of());
        for (Map.Entry<String, Tree> each : fragments.entrySet()) {
            GatewayFragment next = limits.read(each.getValue(), disk, GatewayFragment::read);
            all = all.plus(each.getKey().equals(RoutesOfServices.KEY) ? next.withoutReplaced(ofKey, all) : next);
        }
        limits.requireBuckets(own.routes(), all.routes());
        Optional<AcmeConfig> acme = own.acme();
        if (own.listeners().isEmpty()) {
            acme = hosts.certificates(fragments.getOrDefault(RoutesOfServices.KEY, Tree.EMPTY));
            if (acme.isPresent()) {
                GatewayFragment https =
                        hosts.fragment(acme.get().domains(), node.report().adminPort());
                all = https.withoutReplaced(ofKey, all).plus(all);
                if (!all.listeners.containsKey(ApplicationHosts.HTTPS_LISTENER)) {
                    throw InvalidConfigException.at(0, "", "a listener has the port of edge.https");
                }
            }
        }
        GatewayConfig merged = own.with(
                all.withPortOffset(node.settings().portOffset(node.store())).plus(ofKey), acme);
        StoredLimits.requireMemory(merged, Runtime.getRuntime().maxMemory());
        return merged;
    }

    static Map<String, String> applicationsByService(Map<String, Tree> fragments) {
        Map<String, String> applications = new HashMap<>();
        fragments.forEach((application, fragment) -> {
            if (!application.equals(RoutesOfServices.KEY)) {
                fragment.get("services").entries().keySet().forEach(name -> applications.put(name, application));
            }
        });
        return applications;
    }

    /** The listener and the services that are generated for applications are only defaults. */
    private GatewayFragment withoutReplaced(GatewayFragment ofKey, GatewayFragment ofApplications) {
        Map<String, GatewayListenerConfig> ownListeners = new LinkedHashMap<>(listeners);
        ownListeners
                .values()
                .removeIf(own -> own.protocol() == GatewayListenerConfig.Protocol.HTTP
                        && (!ofKey.listeners.isEmpty()
                                || ofApplications.listeners.values().stream()
                                        .anyMatch(other -> other.listener()
                                                        .address()
                                                        .port()
                                                == own.listener().address().port())));
        // Published ports are open wherever the operator's own listeners are.
        ofKey.listeners.values().stream()
                .map(each -> each.listener().address())
                .max(Comparator.comparing(Address::isWildcard))
                .ifPresent(address -> ownListeners.replaceAll((_, own) -> own.withHost(address.host())));
        Map<String, ServiceConfig> ownServices = new LinkedHashMap<>(services);
        ownServices
                .keySet()
                .removeIf(name -> ofKey.services.containsKey(name) || ofApplications.services.containsKey(name));
        return new GatewayFragment(ownListeners, ownServices, routes);
    }

    private GatewayFragment withPortOffset(int offset) {
        Map<String, GatewayListenerConfig> own = new LinkedHashMap<>(listeners);
        own.replaceAll((_, listener) -> listener.withPortOffset(offset));
        return new GatewayFragment(own, services, routes);
    }

    private GatewayFragment plus(GatewayFragment other) {
        Checks checks = new Checks();
        GatewayFragment both = new GatewayFragment(
                union("listener", listeners, other.listeners, checks),
                union("service", services, other.services, checks),
                Stream.concat(routes.stream(), other.routes.stream()).toList());
        checks.done();
        return both;
    }

    private static <T> Map<String, T> union(String noun, Map<String, T> first, Map<String, T> second, Checks checks) {
        Map<String, T> both = new LinkedHashMap<>(first);
        second.forEach((name, value) ->
                checks.unless(both.put(name, value) == null, "the gateway already has a " + noun + " " + name));
        return both;
    }
}

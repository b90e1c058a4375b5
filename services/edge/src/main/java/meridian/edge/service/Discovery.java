package meridian.edge.service;

import java.util.Optional;
import meridian.base.Address;
import meridian.server.config.Fields;
import meridian.server.config.Kind;

/**
 * Service discovery settings.
 *
 * @param name for DNS a host and port, or an SRV record such as {@code _http._tcp.example.org}
 */
public record Discovery(By by, String name) {
    private static final Kind<String> NAME =
            Kind.of("a name; for dns with a port, such as api.example.org:80", "api.example.org:80", text -> text);

    /** The discovery source. */
    public enum By {
        DNS,
        /** The replicated store, for gateways inside a node. */
        STORE,
        /** The service registry, for gateways inside a node. */
        REGISTRY,
        /** The EndpointSlices of a Kubernetes service. */
        KUBERNETES
    }

    public Discovery {
        switch (by) {
            case DNS -> DnsName.parse(name);
            case KUBERNETES -> KubernetesResolver.Name.parse(name);
            case REGISTRY -> {
                var _ = Address.parse(name, 0);
            }
            case STORE -> {}
        }
    }

    /** The name in the certificates of discovered endpoints, which do not cover their addresses. */
    Optional<String> host() {
        return by == By.DNS && DnsName.parse(name) instanceof DnsName.Host(Address address)
                ? Optional.of(address.host())
                : Optional.empty();
    }

    public static Discovery read(Fields fields) {
        return new Discovery(
                fields.value("by", Kind.oneOf(By.class), "dns", "Service discovery."),
                fields.required(
                        "name",
                        NAME,
                        "For dns: a host and port, or an SRV record such as _http._tcp.example.org. For registry: a service, optionally with :PORT for another port of its instances. For kubernetes: NAMESPACE/SERVICE, optionally with :PORT-NAME."));
    }
}

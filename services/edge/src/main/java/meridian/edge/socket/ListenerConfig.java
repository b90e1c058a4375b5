package meridian.edge.socket;

import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Settings of a TCP listener.
 *
 * @param connectionsPerClientMax no per-client limit if absent; IPv6 clients are identified by /64 prefix
 */
public record ListenerConfig(
        Address address,
        Optional<ListenerTlsConfig> tls,
        Optional<ProxyConfig> proxies,
        int connectionsMax,
        Optional<Integer> connectionsPerClientMax,
        boolean reusePort) {
    /** Reads the keys common to all TCP listeners; others may be present. */
    public static ListenerConfig read(Fields fields) {
        return new ListenerConfig(
                fields.required("address", Kinds.ADDRESS, "The listen address."),
                fields.optionalGroup("tls", ListenerTlsConfig::read, "Certificates, to enable TLS."),
                fields.optionalGroup(
                        "proxy-protocol",
                        ProxyConfig::read,
                        "Proxies in front that send the PROXY protocol (version 1 or 2)."),
                fields.value(
                        "connections-max",
                        Kinds.COUNT,
                        "50000",
                        "Maximum concurrent connections; further ones are closed immediately."),
                fields.optional(
                        "connections-per-client-max",
                        Kinds.COUNT,
                        "Maximum concurrent connections per address (IPv6: per /64)."),
                fields.value(
                        "reuse-port",
                        Kinds.YES_OR_NO,
                        "false",
                        "Lets several gateways on one machine share the TCP port. It applies when the port is bound."));
    }

    public boolean usesAcme() {
        return tls.filter(ListenerTlsConfig::acme).isPresent();
    }

    /** @param files of the certificates that the gateway orders */
    public ListenerConfig withOrdered(List<KeyFiles> files) {
        return new ListenerConfig(
                address,
                tls.map(it -> it.acme() ? it.withOrdered(files) : it),
                proxies,
                connectionsMax,
                connectionsPerClientMax,
                reusePort);
    }

    /** Unchanged if nodes on one host can use the address together. */
    public ListenerConfig withPortOffset(int offset) {
        return reusePort || address.port() == 0
                ? this
                : new ListenerConfig(
                        new Address(address.host(), address.port() + offset),
                        tls,
                        proxies,
                        connectionsMax,
                        connectionsPerClientMax,
                        false);
    }

    public ListenerConfig withHost(String host) {
        return new ListenerConfig(
                new Address(host, address.port()), tls, proxies, connectionsMax, connectionsPerClientMax, reusePort);
    }
}

package meridian.registry;

import meridian.base.Address;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.registry.check.CheckConfig;
import meridian.registry.dns.DnsConfig;
import meridian.registry.http.HttpConfig;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code registry}. */
public record RegistryConfig(
        Startup startup,
        PortConfig port,
        Address dnsListen,
        long memory,
        boolean ownEndpoints,
        HttpConfig http,
        CheckConfig checks,
        DnsConfig dns) {
    public static final PortSpec PORT = PortSpec.of(8500, true);

    static RegistryConfig read(Fields fields) {
        return new RegistryConfig(
                Startup.read(
                        fields, "With `never` this node has no listeners, but still keeps a replica and runs checks."),
                new PortConfig(
                        PORT.read(
                                fields,
                                "Where Consul's HTTP clients connect. Beyond loopback it requires `registry.tls`."),
                        fields.optionalGroup(
                                "tls",
                                TlsFiles.withAuthorities(
                                        "The CAs of client certificates. Clients then need one while access control is off."),
                                "TLS for HTTP clients.")),
                DnsConfig.PORT.read(fields, "Where DNS is served, over UDP and TCP; see `registry.dns.clients`."),
                fields.value(
                        "memory",
                        Kinds.MEMORY,
                        "15%",
                        "Memory for the instances, checks and keys of all regions. Beyond it, writes that add data are refused. The leader's value applies."),
                fields.value(
                        "own-endpoints",
                        Kinds.YES_OR_NO,
                        "false",
                        "Registers this node's client ports as services, with the tag `meridian`. A proxy that routes to all services, such as Traefik, then exposes them."),
                HttpConfig.read(fields),
                fields.group("checks", CheckConfig::read, "Health checks."),
                fields.group("dns", DnsConfig::read, "The DNS server."));
    }
}

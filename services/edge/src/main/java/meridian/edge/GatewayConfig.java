package meridian.edge;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.edge.acme.AcmeConfig;
import meridian.edge.cache.CacheConfig;
import meridian.edge.guard.GuardConfig;
import meridian.edge.proxy.ForwardedHeadersConfig;
import meridian.edge.proxy.HttpConfig;
import meridian.edge.route.RouteConfig;
import meridian.edge.service.DnsConfig;
import meridian.edge.service.ServiceConfig;
import meridian.edge.socket.LoopsConfig;
import meridian.edge.telemetry.AccessLogConfig;
import meridian.server.HttpEndpoint;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * A gateway's complete configuration.
 *
 * @param folder where its relative paths start
 */
public record GatewayConfig(
        Map<String, GatewayListenerConfig> listeners,
        Map<String, ServiceConfig> services,
        List<RouteConfig> routes,
        GuardConfig guard,
        HttpConfig http,
        ForwardedHeadersConfig forwarded,
        Optional<AccessLogConfig> accessLog,
        Optional<Address> admin,
        Optional<String> adminToken,
        DnsConfig dns,
        HttpEndpoint kubernetes,
        LoopsConfig loops,
        CacheConfig cache,
        boolean tiers,
        Optional<AcmeConfig> acme,
        Optional<Path> data,
        Path folder) {
    private static final Kind<Address> LOOPBACK =
            Kind.of("an address that only this machine reaches, such as 127.0.0.1:9901", "127.0.0.1:9901", text -> {
                Address address = Address.parse(text);
                if (!address.isLoopback()) {
                    throw new IllegalArgumentException("others can reach it");
                }
                return address;
            });

    private static final int TOKEN_LENGTH_MIN = 16;
    private static final Kind<String> TOKEN =
            Kind.of("a secret of at least 16 characters", "0123456789abcdef", text -> {
                if (text.length() < TOKEN_LENGTH_MIN) {
                    throw new IllegalArgumentException("it can be guessed");
                }
                return text;
            });

    public GatewayConfig {
        acme.ifPresent(AcmeConfig::check);
        if (acme.isPresent()
                != listeners.values().stream().anyMatch(each -> each.listener().usesAcme())) {
            throw new IllegalArgumentException(
                    "the section acme and a listener with tls.acme go together: add the other one");
        }
    }

    GatewayConfig with(GatewayFragment routing, Optional<AcmeConfig> certificates) {
        return new GatewayConfig(
                routing.listeners(),
                routing.services(),
                routing.routes(),
                guard,
                http,
                forwarded,
                accessLog,
                admin,
                adminToken,
                dns,
                kubernetes,
                loops,
                cache,
                tiers,
                certificates,
                data,
                folder);
    }

    public static GatewayConfig read(Fields fields) {
        GatewayFragment routing = GatewayFragment.read(fields);
        return new GatewayConfig(
                routing.listeners(),
                routing.services(),
                routing.routes(),
                fields.group("guard", GuardConfig::read, "Access rules for all routes."),
                fields.group("http", HttpConfig::read, "Limits and timeouts for HTTP clients."),
                fields.group(
                        "provenance",
                        ForwardedHeadersConfig::read,
                        "Forwarded headers: what is sent to endpoints, and which proxies are trusted."),
                fields.optionalGroup("access-log", AccessLogConfig::read, "Writes a line for each request."),
                fields.optional(
                        "admin", LOOPBACK, "The admin listener, for `./meridian edge top`, Prometheus and operators."),
                fields.optional(
                        "admin-token",
                        TOKEN,
                        "A bearer token that the admin listener requires, except for /health and /metrics."),
                fields.group("dns", DnsConfig::read, "DNS resolution of endpoint names."),
                fields.optionalGroup(
                                "kubernetes",
                                HttpEndpoint::read,
                                "The API server for discovery by kubernetes; by default that of the gateway's pod. Changes need a restart.")
                        .orElse(HttpEndpoint.IN_CLUSTER),
                fields.group("loops", LoopsConfig::read, "Event loops for all connections. Changes need a restart."),
                fields.group(
                        "cache",
                        CacheConfig::read,
                        "Limits of the cache that routes with cache share, and who may purge it."),
                fields.value(
                        "tiers",
                        Kinds.YES_OR_NO,
                        "true",
                        "In a node: whether requests reach endpoints with a region through a gateway of that region."),
                fields.optionalGroup(
                        "acme", AcmeConfig::read, "Orders and renews a certificate, for listeners with tls.acme."),
                fields.optional(
                                "data",
                                Kinds.FILE,
                                "The folder for the disk cache and certificates; by default edge-data beside this file, or in a node edge in its data folder.")
                        .map(fields.folder()::resolve),
                fields.folder());
    }
}

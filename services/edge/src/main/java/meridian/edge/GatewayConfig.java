package meridian.edge;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.edge.guard.GuardConfig;
import meridian.edge.proxy.ForwardedHeadersConfig;
import meridian.edge.proxy.HttpConfig;
import meridian.edge.route.RouteConfig;
import meridian.edge.service.DnsConfig;
import meridian.edge.service.ServiceConfig;
import meridian.edge.socket.LoopsConfig;
import meridian.edge.telemetry.AccessLogConfig;
import meridian.server.config.Fields;
import meridian.server.config.Kind;

/** A gateway's complete configuration. */
public record GatewayConfig(
        Map<String, GatewayListenerConfig> listeners,
        Map<String, ServiceConfig> services,
        List<RouteConfig> routes,
        GuardConfig guard,
        HttpConfig http,
        ForwardedHeadersConfig forwarded,
        Optional<AccessLogConfig> accessLog,
        Optional<Address> admin,
        DnsConfig dns,
        LoopsConfig loops) {
    private static final Kind<Address> LOOPBACK =
            Kind.of("an address that only this machine reaches, such as 127.0.0.1:9901", "127.0.0.1:9901", text -> {
                Address address = Address.parse(text);
                if (!address.isLoopback()) {
                    throw new IllegalArgumentException("others can reach it");
                }
                return address;
            });

    public static GatewayConfig read(Fields fields) {
        return new GatewayConfig(
                fields.named("listeners", GatewayListenerConfig::read, "Listeners, by names of your choice."),
                fields.named("services", ServiceConfig::read, "Services by name; routes refer to them."),
                fields.groups("routes", RouteConfig::read, "Routes; the first match wins."),
                fields.group("guard", GuardConfig::read, "Access rules for all routes."),
                fields.group("http", HttpConfig::read, "Limits and timeouts for HTTP clients."),
                fields.group(
                        "provenance",
                        ForwardedHeadersConfig::read,
                        "Forwarded headers: what is sent to endpoints, and which proxies are trusted."),
                fields.optionalGroup("access-log", AccessLogConfig::read, "Writes a line for each request."),
                fields.optional(
                        "admin", LOOPBACK, "The admin listener, for `./meridian edge top`, Prometheus and operators."),
                fields.group("dns", DnsConfig::read, "DNS resolution of endpoint names."),
                fields.group("loops", LoopsConfig::read, "Event loops for all connections. Changes need a restart."));
    }
}

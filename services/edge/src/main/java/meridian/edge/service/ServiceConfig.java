package meridian.edge.service;

import java.util.List;
import java.util.Optional;
import meridian.edge.balance.Algorithm;
import meridian.edge.balance.BalanceConfig;
import meridian.edge.balance.EndpointInfo;
import meridian.server.config.Fields;
import meridian.server.config.Kind;

/**
 * Configuration of one service.
 *
 * @param endpoints the static endpoints
 * @param discovery the source of further endpoints
 * @param hash the hash key; only hashing balancers use it
 */
public record ServiceConfig(
        List<EndpointInfo> endpoints,
        Optional<Discovery> discovery,
        Protocol protocol,
        Optional<TlsConfig> tls,
        BalanceConfig balance,
        HashKey hash,
        Optional<HealthConfig> health,
        OutlierConfig detector,
        CircuitBreakerConfig breaker,
        RetryConfig retries,
        TimeoutConfig timeouts,
        Optional<ConcurrencyConfig> concurrency,
        PriorityConfig priority,
        HoldConfig hold) {
    private static final Kind<EndpointInfo> PLACE = Kind.of(
            "an endpoint such as 10.0.0.1:80 or 10.0.0.1:80 weight 2 region eu", "127.0.0.1:80", EndpointInfo::parse);

    public ServiceConfig {
        endpoints = List.copyOf(endpoints);
    }

    public static ServiceConfig read(Fields fields) {
        List<EndpointInfo> endpoints =
                fields.values("endpoints", PLACE, "Endpoints: addresses, optionally with weight and region.");
        Optional<Discovery> discovery =
                fields.optionalGroup("discover", Discovery::read, "Finds endpoints that are not listed here.");
        boolean hasRegions =
                discovery.filter(each -> each.by() == Discovery.By.REGISTRY).isPresent();
        return new ServiceConfig(
                endpoints,
                discovery,
                fields.value("protocol", Kind.oneOf(Protocol.class), "http1", "The upstream protocol."),
                fields.optionalGroup("tls", TlsConfig::read, "Uses TLS to the endpoints."),
                fields.group(
                        "balance",
                        balance -> BalanceConfig.read(balance, hasRegions ? Algorithm.NEAREST : Algorithm.ADAPTIVE),
                        "Load balancing."),
                fields.value("hash", HashKey.KIND, "client", "The hash key for consistent hashing."),
                fields.optionalGroup("health", HealthConfig::read, "Active health checks."),
                fields.group(
                        "outliers",
                        OutlierConfig::read,
                        "Outlier detection: ejects endpoints that do worse than the others."),
                fields.group("breaker", CircuitBreakerConfig::read, "Circuit breaker limits."),
                fields.group("retries", RetryConfig::read, "The retry policy."),
                fields.group("timeouts", TimeoutConfig::read, "Upstream timeouts."),
                fields.optionalGroup("concurrency", ConcurrencyConfig::read, "An adaptive concurrency limit."),
                fields.group(
                        "priority", PriorityConfig::read, "Which requests are refused first when a limit is near."),
                fields.group(
                        "hold", HoldConfig::read, "Requests that wait while an autoscaled service has no endpoints."));
    }

    /** The name that endpoint certificates must match, if not each endpoint's host. */
    public Optional<String> certifiedName() {
        return tls.flatMap(TlsConfig::name).or(() -> discovery.flatMap(Discovery::host));
    }

    public ServiceConfig with(BalanceConfig other) {
        return new ServiceConfig(
                endpoints,
                discovery,
                protocol,
                tls,
                other,
                hash,
                health,
                detector,
                breaker,
                retries,
                timeouts,
                concurrency,
                priority,
                hold);
    }
}

package meridian.deploy.spec;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.autoscale.policy.Policy;
import meridian.autoscale.policy.Signal;
import meridian.autoscale.spec.ProcessSpec;
import meridian.autoscale.spec.Target;
import meridian.component.ServiceRoutes;
import meridian.component.api.Declaration;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * A service of an application. It is stored as JSON.
 *
 * @param policy its keys below {@code instances}, as YAML
 * @param before the release command; empty for none
 * @param watchMillis how long new instances are observed
 */
public record Service(
        ProcessSpec process,
        String policy,
        List<String> regions,
        List<ServiceRoutes.Route> routes,
        List<String> before,
        long beforeTimeoutMillis,
        long watchMillis) {
    private static final Pattern ROUTE =
            Pattern.compile("((?:\\*\\.)?[a-z0-9][a-z0-9.-]{0,200})?((?:/[\\w~-][\\w.~-]{0,60}){0,8})/?");

    private static final Kind<ServiceRoutes.Route> ROUTES =
            Kind.of("a host, a path or both, such as shop.example.org, /api or /", "/", text -> {
                Matcher parts = ROUTE.matcher(text);
                Declaration.require(!text.isEmpty() && parts.matches(), "is not a route");
                return new ServiceRoutes.Route(Objects.requireNonNullElse(parts.group(1), ""), parts.group(2), "");
            });

    /** The result lacks its name and its policy, which {@link #named} adds. */
    static Service read(Fields fields, List<String> regions) {
        ProcessSpec process = Program.read(fields, true);
        List<ServiceRoutes.Route> routes = fields.values("route", ROUTES, "The requests that the gateway sends to it.");
        fields.check(
                routes.isEmpty() || process.listens(),
                "route",
                "a service with a route needs a port: remove health: none");
        var _ = fields.group(
                "instances",
                inner -> Policy.readOfService(inner, new Signal.Owner("", "")),
                "Its size in each region, with the keys of an autoscaling policy.");
        return new Service(
                process,
                "",
                Program.regions(fields, regions),
                routes,
                Program.command(
                        fields,
                        "before",
                        "The release command, such as a migration. It runs once before the service changes."),
                fields.value("before-timeout", Kinds.PERIOD, "10m", "The time for the release command.")
                        .toMillis(),
                fields.value(
                                "watch",
                                Kinds.PERIOD_OR_NONE,
                                "5s",
                                "How long a rollout observes its first instance, and at the end all.")
                        .toMillis());
    }

    Service named(String application, String name, String policyText) {
        ProcessSpec own = Program.named(process, application, name);
        return new Service(
                own,
                policyText,
                regions,
                routes.stream()
                        .distinct()
                        .map(route -> new ServiceRoutes.Route(route.host(), route.path(), own.service()))
                        .toList(),
                before,
                beforeTimeoutMillis,
                watchMillis);
    }

    public Service with(ProcessSpec.Origin origin) {
        return new Service(
                process.with(process.command(), origin),
                policy,
                regions,
                routes,
                before,
                beforeTimeoutMillis,
                watchMillis);
    }

    public ProcessSpec.Origin origin() {
        return Program.originOf(process);
    }

    /** Returns the minimum number of its instances in each region. */
    public int min() {
        return Target.ofService("", policy, process).policy().min();
    }
}

package meridian.deploy.spec;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.autoscale.ServicePolicy;
import meridian.component.ServiceRoutes;
import meridian.run.ProcessSpec;
import meridian.run.ReleaseProcess;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.server.config.Tree;
import org.jspecify.annotations.Nullable;

/**
 * A service of an application. It is stored as JSON.
 *
 *
 * @param before the release command; empty for none
 * @param watchMillis how long new instances are observed
 * @param near null unless it follows a database. A release then leaves it one of its regions
 */
public record Service(
        ReleaseProcess process,
        ServicePolicy policy,
        List<String> regions,
        List<ServiceRoutes.Route> routes,
        List<String> before,
        long beforeTimeoutMillis,
        long watchMillis,
        @Nullable Near near) {
    private static final Pattern ROUTE =
            Pattern.compile("((?:\\*\\.)?[a-z0-9][a-z0-9.-]{0,200})?((?:/[\\w~-][\\w.~-]{0,60}){0,8})/?");

    private static final Kind<Match> ROUTES =
            Kind.of("a host, a path or both, such as shop.example.org, /api or /", "/", text -> {
                Matcher parts = ROUTE.matcher(text);
                Declaration.require(!text.isEmpty() && parts.matches(), "is not a route");
                return new Match(Objects.requireNonNullElse(parts.group(1), ""), parts.group(2));
            });

    /** Links in these folders lead out of the instance while its volumes are mounted. */
    private static final Pattern SYSTEM_OF_IMAGE = Pattern.compile("/(proc|sys|dev|run/meridian)(/.*)?");

    /** A build also has the machine's own programs, read-only. */
    private static final Pattern SYSTEM_OF_BUILD =
            Pattern.compile("/(proc|sys|dev|run|usr|bin|sbin|lib|lib64|nix|etc)(/.*)?|/tmp");

    private static final Duration WATCH = Duration.ofSeconds(5);

    /** Without a check, only time shows that a worker has loaded its code and reached its database. */
    private static final Duration WATCH_OF_UNCHECKED = Duration.ofSeconds(20);

    private record Match(String host, String path) {}

    /** Returns the service for each name and its subtree, which the reader of its keys does not know. */
    static BiFunction<String, Tree, Service> read(Fields fields, String application, List<String> inherited) {
        Program program = Program.read(fields, ProcessSpec.Role.SERVICE, application);
        List<Match> matches = fields.values("route", ROUTES, "The requests that the gateway sends to it.");
        fields.check(
                matches.isEmpty() || program.spec().listens(),
                "route",
                "a service with a route needs a port: remove health: none");
        fields.check(
                !program.spec().ports().hasIncoming() || program.spec().listens(),
                "health",
                "a service with ports needs a health check: remove health: none");
        Function<Tree, ServicePolicy> policy = fields.group(
                "instances", ServicePolicy::read, "Its size in each region, with the keys of an autoscaling policy.");
        boolean hasVolumes = !program.spec().storage().volumes().isEmpty();
        List<String> regions =
                Program.regions(fields, hasVolumes ? inherited.stream().limit(1).toList() : inherited);
        fields.check(
                !hasVolumes || regions.size() <= 1,
                "regions",
                "a volume is on one node, so its service can have only one region");
        fields.check(
                program.image() != null || program.spec().storage().temporary().isEmpty(),
                "temporary",
                "temporary is for the volumes of an image; a build has $TMPDIR");
        Near near = Near.read(fields, regions);
        fields.check(!hasVolumes || near == null, Near.KEY, "a service with a volume cannot follow a database");
        Pattern reserved = program.image() == null ? SYSTEM_OF_BUILD : SYSTEM_OF_IMAGE;
        program.spec()
                .storage()
                .volumes()
                .values()
                .forEach(mount -> fields.check(
                        !reserved.matcher(mount.path()).matches(),
                        "volumes",
                        "volumes: " + mount.path() + " is in a folder of the system; use a path such as /data"));
        List<String> before = ProcessSpec.words(fields.values(
                "before",
                Kinds.TEXT,
                "The release command, such as a migration. It runs once before the service changes."));
        Duration beforeTimeout =
                fields.value("before-timeout", Kinds.PERIOD, "10m", "The time for the release command.");
        Duration watch = fields.optional(
                        "watch",
                        Kinds.PERIOD_OR_NONE,
                        "How long a rollout observes its first instance, and at the end all. Default: 5s, or 20s without a health check.")
                .orElse(program.spec().isChecked() ? WATCH : WATCH_OF_UNCHECKED);
        return (name, keys) -> {
            ReleaseProcess process = program.named(application, name);
            List<ServiceRoutes.Route> routes = Stream.concat(
                            matches.stream()
                                    .map(each ->
                                            new ServiceRoutes.Route(each.host, each.path, process.service(), null)),
                            program.spec().ports().published().stream()
                                    .map(port -> new ServiceRoutes.Route("", "", process.service(), port)))
                    .distinct()
                    .toList();
            return new Service(
                    process,
                    policy.apply(keys.get("instances")),
                    regions,
                    routes,
                    before,
                    beforeTimeout.toMillis(),
                    watch.toMillis(),
                    near);
        };
    }

    public Service with(ReleaseProcess other) {
        return new Service(other, policy, regions, routes, before, beforeTimeoutMillis, watchMillis, near);
    }

    Service in(List<String> others) {
        return new Service(process, policy, others, routes, before, beforeTimeoutMillis, watchMillis, near);
    }

    Service onlyIn(String region) {
        return new Service(process, policy, List.of(region), routes, before, beforeTimeoutMillis, watchMillis, null);
    }
}

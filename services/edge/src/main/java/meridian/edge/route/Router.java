package meridian.edge.route;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.Randomness;
import meridian.component.ObjectSource;
import meridian.edge.request.Request;
import meridian.edge.request.Target;
import org.jspecify.annotations.Nullable;

/** Finds the route of a request. Shared by all event loops. */
public final class Router {
    private final List<Route> routes;
    /** By exact name, and by wildcard suffix. */
    private final SubstringMap<PathTree> hosts;

    private final SubstringMap<PathTree> domains;
    private final boolean hasDomains;
    private final PathTree anywhere;
    private final Map<String, Route> byFingerprint = new HashMap<>();

    /**
     * @param disk for static files
     * @param objects for buckets; only a node has them
     * @param randomness used only here, for seeds
     */
    public Router(List<RouteConfig> configs, Disk disk, Optional<ObjectSource> objects, Randomness randomness) {
        routes = configs.stream()
                .map(config -> new Route(config, disk, objects, randomness))
                .toList();
        Map<HostPattern, PathTree.Draft> drafts = new HashMap<>();
        for (int order = 0; order < routes.size(); order++) {
            Route route = routes.get(order);
            byFingerprint.putIfAbsent(route.fingerprint(), route);
            for (HostPattern host : Set.copyOf(route.match().hosts())) {
                PathTree.Draft draft = drafts.computeIfAbsent(host, _ -> new PathTree.Draft());
                for (PathPattern path : route.match().paths()) {
                    draft.add(new PathTree.Place(order, route, path));
                }
            }
        }
        PathTree.Draft any = drafts.remove(HostPattern.ANY);
        anywhere = (any == null ? new PathTree.Draft() : any).build();
        hosts = trees(drafts, false);
        domains = trees(drafts, true);
        hasDomains = drafts.keySet().stream().anyMatch(HostPattern::open);
    }

    private static SubstringMap<PathTree> trees(Map<HostPattern, PathTree.Draft> drafts, boolean open) {
        Map<String, PathTree> trees = new HashMap<>();
        drafts.forEach((host, draft) -> {
            if (host.open() == open) {
                trees.put(host.name(), draft.build());
            }
        });
        return new SubstringMap<>(trees);
    }

    /** In configuration order. */
    public List<Route> routes() {
        return routes;
    }

    public Optional<Route> withFingerprint(String fingerprint) {
        return Optional.ofNullable(byFingerprint.get(fingerprint));
    }

    /** The first matching route in configuration order, or null. */
    public @Nullable Route find(Request request) {
        String host = request.host();
        PathTree.@Nullable Place found = anywhere.find(request, null);
        found = find(hosts.get(host, 0, host.length()), request, found);
        if (hasDomains) {
            for (int dot = host.indexOf('.', 1); dot > 0; dot = host.indexOf('.', dot + 1)) {
                found = find(domains.get(host, dot, host.length()), request, found);
            }
        }
        return found == null ? null : found.route();
    }

    /**
     * Returns the target with which a request follows its route. It keeps the original path if that has the same route,
     * however the origin reads it.
     *
     * @return empty if the origin may read it as a path that the guard of another route protects
     */
    public Optional<Target> targetOn(Route route, Request request) {
        Target target = request.target();
        if (target.original().equals(target.path())) {
            return Optional.of(target);
        }
        // Some servers route before they decode anything.
        boolean isUnambiguous = route.equals(find(request.with(target.withPath(target.original()))));
        for (String reading : target.readings()) {
            Route other = find(request.with(target.withPath(reading)));
            if (!route.equals(other)) {
                if (other != null && other.config().guard().isPresent()) {
                    return Optional.empty();
                }
                isUnambiguous = false;
            }
        }
        return Optional.of(isUnambiguous ? route.targetFor(target) : target.normalized());
    }

    private static PathTree.@Nullable Place find(
            @Nullable PathTree tree, Request request, PathTree.@Nullable Place best) {
        return tree == null ? best : tree.find(request, best);
    }

    /** Warnings about valid but probably unintended routes, such as unreachable ones. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (int order = 0; order < routes.size(); order++) {
            Route route = routes.get(order);
            if (isTakenBefore(order, route.match())) {
                warnings.add(
                        "route '" + route.name()
                                + "' is never reached, because routes before it take all its requests: move it up or remove it");
            }
            if (!names.add(route.name())) {
                warnings.add("several routes are called '" + route.name()
                        + "', so logs and metrics cannot distinguish them: give them a name");
            }
            if (route.config().destination() instanceof Destination.Redirect redirect
                    && redirect.leadsBack(route.match())) {
                warnings.add(
                        "route '" + route.name() + "' redirects TLS clients in a loop: add scheme: http to its match");
            }
        }
        return warnings;
    }

    /** Whether earlier routes shadow this one completely. */
    private boolean isTakenBefore(int order, Match match) {
        Predicate<PathTree.Place> accepted = place ->
                place.order() < order && match.isNarrowerThan(place.route().match());
        return match.hosts().stream()
                .map(this::treesFor)
                .allMatch(trees -> match.paths().stream()
                        .allMatch(path -> trees.stream().anyMatch(tree -> tree.covers(path, accepted))));
    }

    /** The trees of all host patterns that cover this one. */
    private List<PathTree> treesFor(HostPattern host) {
        String name = host.name();
        List<@Nullable PathTree> trees = new ArrayList<>();
        trees.add(anywhere);
        trees.add(host.open() ? null : hosts.get(name, 0, name.length()));
        for (int dot = name.indexOf('.', host.open() ? 0 : 1); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            trees.add(domains.get(name, dot, name.length()));
        }
        return trees.stream().flatMap(Stream::ofNullable).toList();
    }
}

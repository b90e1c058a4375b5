package meridian.edge.route;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.edge.request.Request;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** A route's match conditions, all of which must hold. An empty list or map matches everything. */
record Match(
        List<HostPattern> hosts,
        List<PathPattern> paths,
        List<HttpMethod> methods,
        Map<String, ValueRule> headers,
        Map<String, ValueRule> query,
        List<String> listeners,
        Optional<Scheme> scheme) {
    private static final Kind<HttpMethod> METHOD =
            Kind.of("a method such as GET", "GET", text -> HttpMethod.valueOf(text.toUpperCase(Locale.ROOT)));

    Match {
        hosts = hosts.isEmpty() ? List.of(HostPattern.ANY) : List.copyOf(hosts);
        paths = paths.isEmpty() ? List.of(PathPattern.ANY) : List.copyOf(paths);
        methods = List.copyOf(methods);
        headers = headers.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        it -> it.getKey().toLowerCase(Locale.ROOT), Map.Entry::getValue, (first, _) -> first));
        query = Map.copyOf(query);
        listeners = List.copyOf(listeners);
    }

    /** The client's scheme; behind a trusted proxy, the one reported by it. */
    enum Scheme {
        HTTP,
        HTTPS
    }

    static Match read(Fields fields) {
        return new Match(
                fields
                        .values("host", Kinds.TEXT, "example.org, *.example.org for its subdomains, or * for any.")
                        .stream()
                        .map(HostPattern::parse)
                        .toList(),
                fields
                        .values(
                                "path",
                                Kinds.TEXT,
                                "/a, /a/* for it and all below, /users/{id} for any name there, or ~ and a regular"
                                        + " expression that the whole path matches.")
                        .stream()
                        .map(PathPattern::parse)
                        .toList(),
                fields.values("methods", METHOD, "GET also matches HEAD."),
                rules(fields.namedValues(
                        "headers", Kinds.TEXT, "By name: a value, * for any, or ~ and a regular expression.")),
                rules(fields.namedValues(
                        "query", Kinds.TEXT, "Parameters by name: a value, * for any, or ~ and a regular expression.")),
                fields.values("listener", Kinds.NAME, "The listeners that the request may arrive on."),
                fields.optional("scheme", Kind.oneOf(Scheme.class), "The client's scheme."));
    }

    private static Map<String, ValueRule> rules(Map<String, String> texts) {
        return texts.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, it -> ValueRule.parse(it.getValue())));
    }

    /** Short, for logs and metrics. */
    @Override
    public String toString() {
        String which = methods.stream().map(it -> it.name() + " ").collect(Collectors.joining());
        HostPattern host = hosts.getFirst();
        return which
                + (host.equals(HostPattern.ANY) ? "" : host)
                + paths.getFirst().text();
    }

    /** All conditions, in the same words in every process. */
    String describe() {
        return List.of(
                        hosts,
                        paths.stream().map(PathPattern::text).toList(),
                        methods,
                        new TreeMap<>(headers),
                        new TreeMap<>(query),
                        listeners,
                        scheme)
                .toString();
    }

    /** Checks all conditions but host and path. */
    boolean allows(Request request) {
        return (methods.isEmpty() || allows(request.method()))
                && (listeners.isEmpty() || listeners.contains(request.listener()))
                && (scheme.isEmpty() || request.client().secure() == (scheme.get() == Scheme.HTTPS))
                && (headers.isEmpty() || headersFit(request))
                && (query.isEmpty() || queryFits(request));
    }

    private boolean allows(HttpMethod method) {
        return methods.contains(method) || (method.equals(HttpMethod.HEAD) && methods.contains(HttpMethod.GET));
    }

    private boolean headersFit(Request request) {
        for (Map.Entry<String, ValueRule> header : headers.entrySet()) {
            if (!header.getValue().fitsOne(request.headers().getAll(header.getKey()))) {
                return false;
            }
        }
        return true;
    }

    private boolean queryFits(Request request) {
        Map<String, List<String>> given = parameters(request.target().query().orElse(""));
        for (Map.Entry<String, ValueRule> parameter : query.entrySet()) {
            if (!parameter.getValue().fitsOne(given.getOrDefault(parameter.getKey(), List.of()))) {
                return false;
            }
        }
        return true;
    }

    private static Map<String, List<String>> parameters(String query) {
        try {
            return new QueryStringDecoder(query, false).parameters();
        } catch (IllegalArgumentException _) {
            return Map.of(); // A query that is not a parameter list has no parameters.
        }
    }

    /** Whether the other provably matches everything that this matches. */
    boolean isNarrowerThan(Match other) {
        return (other.methods.isEmpty()
                        || (!methods.isEmpty() && methods.stream().allMatch(other::allows)))
                && (other.listeners.isEmpty() || (!listeners.isEmpty() && other.listeners.containsAll(listeners)))
                && (other.scheme.isEmpty() || other.scheme.equals(scheme))
                && isNarrower(headers, other.headers)
                && isNarrower(query, other.query);
    }

    private static boolean isNarrower(Map<String, ValueRule> rules, Map<String, ValueRule> others) {
        return others.entrySet().stream()
                .allMatch(other -> Stream.ofNullable(rules.get(other.getKey()))
                        .anyMatch(rule -> other.getValue().covers(rule)));
    }

    /** The pattern that matches a path. */
    PathPattern path(String path) {
        for (PathPattern pattern : paths) {
            if (pattern.takes(path)) {
                return pattern;
            }
        }
        throw new IllegalArgumentException("the route does not match " + path);
    }
}

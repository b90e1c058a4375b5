package meridian.edge.cache;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.edge.request.Target;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * A route's overrides of the cache key. A query parameter that is not in the key is not sent to the origin either, so
 * it cannot poison the cache.
 *
 * @param parameters the query parameters to keep; all if empty. A trailing star matches any suffix.
 * @param ignoredParameters as above, to remove
 * @param headers request headers that select a response, as if it named them in Vary
 */
public record KeyConfig(List<String> parameters, List<String> ignoredParameters, List<String> headers) {
    public KeyConfig {
        parameters = List.copyOf(parameters);
        ignoredParameters = List.copyOf(ignoredParameters);
        headers = headers.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    }

    static KeyConfig read(Fields fields) {
        return new KeyConfig(
                fields.values("parameters", Kinds.TEXT, "The only query parameters that are kept; by default all."),
                fields.values(
                        "ignore-parameters",
                        Kinds.TEXT,
                        "Query parameters that are removed, such as utm_*, or * for all."),
                fields.values(
                        "headers",
                        Kinds.TEXT,
                        "Request headers that are part of the key, in addition to those in Vary."));
    }

    /** The target without the parameters that are not in the key. */
    public Target filter(Target target) {
        if (target.query().isEmpty() || (parameters.isEmpty() && ignoredParameters.isEmpty())) {
            return target;
        }
        String kept = Stream.of(target.query().get().split("&", -1))
                .filter(this::keeps)
                .collect(Collectors.joining("&"));
        return target.withQuery(Optional.of(kept).filter(query -> !query.isEmpty()));
    }

    private boolean keeps(String parameter) {
        String name = parameter.split("=", 2)[0];
        return (parameters.isEmpty() || matches(parameters, name)) && !matches(ignoredParameters, name);
    }

    private static boolean matches(List<String> patterns, String name) {
        return patterns.stream()
                .anyMatch(pattern -> pattern.endsWith("*")
                        ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                        : name.equals(pattern));
    }
}

package meridian.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One resource, as the API returns it.
 *
 * @param spec what the user has set, with the keys of an application file; null if the caller may not see that
 * @param status what the node observes; null in the response to a dry run
 * @param version of the spec, for the header {@code If-Match}
 */
public record Item<T>(
        String name,
        @Nullable JsonNode spec,
        @Nullable T status,
        @Nullable String version) {
    /** A part of a list, ordered by name. {@code next} is the parameter {@code after} for the next page, or empty on the last one. */
    record Page<T>(List<Item<T>> items, String next) {}

    /** Returns the status of a resource that exists. */
    public T observed() {
        return Objects.requireNonNull(status, "only a dry run has none");
    }

    /** Returns a value of the spec as text; empty if it is not set or not visible. */
    public String setting(String key) {
        JsonNode value = spec == null ? MissingNode.getInstance() : spec.path(key);
        return value.isArray()
                ? value.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "))
                : value.isObject() ? value.toString() : value.asText();
    }
}

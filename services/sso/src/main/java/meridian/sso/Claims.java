package meridian.sso;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.server.Json;

/** Holds what a provider has stated about a person or a workload. */
record Claims(JsonNode json) {
    static final String EMAIL = "email";

    /** An address that the provider has not verified is left out, since anyone could have entered it. */
    static Claims of(Map<String, Object> claims, boolean verifiedByDefault) {
        ObjectNode json = (ObjectNode) Json.tree(claims);
        return new Claims(
                json.path("email_verified")
                                .asText(Boolean.toString(verifiedByDefault))
                                .equalsIgnoreCase("true")
                        ? json
                        : json.without(EMAIL));
    }

    /** Returns a claim's value, or the elements of a list. */
    List<String> all(String name) {
        JsonNode value = name.startsWith("/") ? json.at(name) : json.path(name);
        return (value.isArray() ? value.valueStream() : Stream.of(value))
                .filter(each -> each.isValueNode() && !each.isNull())
                .map(JsonNode::asText)
                .toList();
    }

    /** Returns the first value, or an empty text. */
    String first(String name) {
        return all(name).stream().findFirst().orElse("");
    }

    String subject() {
        return first("sub");
    }
}

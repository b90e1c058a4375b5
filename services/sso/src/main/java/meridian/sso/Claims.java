package meridian.sso;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.server.Json;

/** Holds what a provider has stated about a person or a workload. */
record Claims(JsonNode json, boolean hasUnverifiedEmail) {
    static final String EMAIL = "email";
    private static final int SHOWN_LENGTH_MAX = 300;

    /** An address that the provider has not verified is left out, since anyone could have entered it. */
    static Claims of(Map<String, Object> claims, boolean verifiedByDefault) {
        ObjectNode json = (ObjectNode) Json.tree(claims);
        boolean isVerified = json.path("email_verified")
                .asText(Boolean.toString(verifiedByDefault))
                .equalsIgnoreCase("true");
        boolean hasUnverifiedEmail = !isVerified && json.remove(EMAIL) != null;
        return new Claims(json, hasUnverifiedEmail);
    }

    /** Says what has arrived, for a person who is refused: the values of these claims, and the names of the others. */
    String describe(Set<String> used) {
        List<String> parts = new ArrayList<>();
        for (String name : used) {
            if (name.equals(EMAIL) && hasUnverifiedEmail) {
                parts.add("email is not verified");
            } else {
                parts.add(name + " is " + (all(name).isEmpty() ? "missing" : shortened(Json.tree(all(name)))));
            }
        }
        List<String> others = json.propertyStream()
                .map(Map.Entry::getKey)
                .filter(name -> !used.contains(name))
                .sorted()
                .toList();
        return "Of its claims, " + Formats.list(parts) + ". The others are " + shortened(Json.tree(others)) + ".";
    }

    private static String shortened(JsonNode list) {
        String text = (list.size() == 1 ? list.get(0) : list).toString();
        return text.length() <= SHOWN_LENGTH_MAX ? text : text.substring(0, SHOWN_LENGTH_MAX) + "…";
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

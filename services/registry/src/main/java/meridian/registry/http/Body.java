package meridian.registry.http;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.registry.catalog.GoDuration;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.RegistryException;
import meridian.registry.lookup.Lookups;
import meridian.server.Json;

/** A JSON object of a request. As in Consul, names are case-insensitive, may have underscores, and null is a missing value. */
final class Body {
    static final int NAME_MAX = Lookups.NAME_MAX;
    static final int TEXT_MAX = 4096;

    private static final int ITEMS_MAX = 128;
    private static final Pattern INVALID = Pattern.compile("[\\p{Cc}\\p{Cs}]");
    private static final ObjectReader JSON = Json.limitedReader(
            StreamReadConstraints.builder().maxNestingDepth(16).maxTokenCount(20_000));

    private final Map<String, JsonNode> fields = new HashMap<>();

    private Body(String name, JsonNode json) {
        expect(json.isObject() || json.isMissingNode(), name, "an object");
        json.propertyStream()
                .filter(each -> !each.getValue().isNull())
                .forEach(each -> fields.put(Keyspace.fold(each.getKey()).replace("_", ""), each.getValue()));
    }

    static Body parse(Bytes bytes) {
        return new Body("the body", read(bytes));
    }

    static List<Body> parseList(Bytes bytes) {
        return items("the body", read(bytes))
                .map(each -> new Body("each operation", each))
                .toList();
    }

    private static JsonNode read(Bytes bytes) {
        try {
            JsonNode json = JSON.readTree(bytes.array());
            return json.isNull() ? MissingNode.getInstance() : json;
        } catch (IOException _) {
            throw RegistryException.invalid("Request decode failed: the body is not JSON, or has too many values.");
        }
    }

    static void expect(boolean condition, String name, String what) {
        if (!condition) {
            throw RegistryException.invalid("Request decode failed: " + name + " must be " + what + ".");
        }
    }

    /** For all text that may become part of a key. */
    static String printable(String name, String text, int bytesMax) {
        if (Bytes.utf8(text).length() > bytesMax || INVALID.matcher(text).find()) {
            throw RegistryException.invalid(
                    name + " must have at most " + bytesMax + " bytes, and no control characters.");
        }
        return text;
    }

    private JsonNode get(String name) {
        return fields.getOrDefault(Keyspace.fold(name), MissingNode.getInstance());
    }

    boolean has(String name) {
        return !get(name).isMissingNode();
    }

    /** Whether all its values are empty, as Go clients send an unused structure. */
    boolean isBlank() {
        return fields.values().stream().allMatch(Body::isBlank);
    }

    private static boolean isBlank(JsonNode json) {
        return json.isContainerNode()
                ? json.valueStream().allMatch(Body::isBlank)
                : Set.of("", "0", "0s", "false", "null").contains(json.asText());
    }

    /** Of any length. */
    String raw(String name) {
        return text(name, get(name), Integer.MAX_VALUE);
    }

    String text(String name) {
        return text(name, get(name), TEXT_MAX);
    }

    private static String text(String name, JsonNode json, int lengthMax) {
        expect(json.isTextual() || json.isMissingNode() || json.isNull(), name, "a string");
        expect(json.asText().length() <= lengthMax, name, "at most " + lengthMax + " characters");
        return json.asText("");
    }

    String name(String name, String fallback) {
        return text(name).isEmpty() ? fallback : printable(name, text(name), NAME_MAX);
    }

    String requiredName(String name) {
        expect(!text(name).isBlank(), name, "given");
        return name(name, "");
    }

    boolean flag(String name) {
        expect(get(name).isBoolean() || !has(name), name, "true or false");
        return get(name).asBoolean();
    }

    long unsigned(String name) {
        JsonNode json = get(name);
        expect(
                !has(name)
                        || (json.isIntegralNumber()
                                && json.bigIntegerValue().signum() >= 0
                                && json.bigIntegerValue().bitLength() <= Long.SIZE),
                name,
                "an unsigned integer");
        return json.asLong();
    }

    /** A port, a weight or a count. */
    int small(String name) {
        expect(Long.compareUnsigned(unsigned(name), Character.MAX_VALUE) <= 0, name, "at most 65535");
        return (int) unsigned(name);
    }

    /** A number is in nanoseconds. */
    Duration duration(String name) {
        return GoDuration.parse(isNumber(name) ? unsigned(name) + "ns" : text(name));
    }

    boolean isNumber(String name) {
        return get(name).isNumber();
    }

    Body object(String name) {
        return new Body(name, get(name));
    }

    List<Body> objects(String name) {
        return items(name, get(name))
                .map(each -> new Body("each of " + name, each))
                .toList();
    }

    List<String> texts(String name) {
        return texts(name, get(name));
    }

    private static List<String> texts(String name, JsonNode json) {
        return items(name, json)
                .map(each -> text("each of " + name, each, TEXT_MAX))
                .toList();
    }

    private static Stream<JsonNode> items(String name, JsonNode json) {
        expect(
                json.isMissingNode() || (json.isArray() && json.size() <= ITEMS_MAX),
                name,
                "an array of at most " + ITEMS_MAX + " values");
        return json.valueStream();
    }

    Map<String, String> textsByName(String name) {
        return map(name, each -> text("each value of " + name, each, TEXT_MAX));
    }

    Map<String, List<String>> listsByName(String name) {
        return map(name, each -> texts("each value of " + name, each));
    }

    <T> Map<String, T> objectsByName(String name, Function<Body, T> reader) {
        return map(name, each -> reader.apply(new Body("each value of " + name, each)));
    }

    private <T> Map<String, T> map(String name, Function<JsonNode, T> reader) {
        JsonNode json = get(name);
        expect(
                !has(name) || (json.isObject() && json.size() <= ITEMS_MAX),
                name,
                "an object with at most " + ITEMS_MAX + " keys");
        Map<String, T> map = new TreeMap<>();
        json.forEachEntry(
                (key, value) -> map.put(printable("Each key of " + name, key, NAME_MAX), reader.apply(value)));
        return map;
    }
}

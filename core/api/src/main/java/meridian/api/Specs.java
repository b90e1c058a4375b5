package meridian.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.stream.Stream;
import meridian.base.Hashes;
import meridian.server.Json;

/** Converts the specs of resources to JSON. */
final class Specs {
    private static final ObjectMapper JSON = Json.MAPPER
            .copy()
            .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
            .setDefaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_EMPTY, JsonInclude.Include.ALWAYS));

    private static final int VERSION_LENGTH = 16;

    private Specs() {}

    static JsonNode tree(Object spec) {
        return JSON.valueToTree(spec);
    }

    /** Returns a hash of the keys. */
    static String version(JsonNode keys) {
        return HexFormat.of()
                .formatHex(Hashes.sha256().digest(Json.encode(keys)))
                .substring(0, VERSION_LENGTH);
    }

    /** Gives values the types that their schema declares. A file has only texts, and may have one value in place of a list. */
    static JsonNode typed(JsonNode value, JsonNode schema) {
        JsonNode list = schema.has("anyOf") ? schema.at("/anyOf/1") : schema;
        if (list.has("items") && !value.isNull()) {
            return Json.array()
                    .addAll((value.isArray() ? value.valueStream() : Stream.of(value))
                            .map(each -> typed(each, list.get("items")))
                            .toList());
        }
        if (value.isObject()) {
            ObjectNode group = Json.object();
            value.forEachEntry((key, inner) -> group.set(
                    key,
                    typed(
                            inner,
                            schema.path("properties").has(key)
                                    ? schema.get("properties").get(key)
                                    : schema.path("additionalProperties"))));
            return group;
        }
        String type = schema.path("type").toString();
        String text = value.asText();
        if (type.contains("boolean") && text.matches("true|false")) {
            return BooleanNode.valueOf(text.equals("true"));
        }
        if (type.contains("integer") && text.matches("-?\\d{1,18}")) {
            return LongNode.valueOf(Long.parseLong(text));
        }
        return type.contains("number") && text.matches("-?\\d{1,18}(\\.\\d{1,18})?")
                ? new DecimalNode(new BigDecimal(text))
                : value;
    }
}

package meridian.main;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.server.Json;

/**
 * Derives values from a JSON schema. Each value has the types that the schema declares, and is ordinary except for one
 * part, which is as long, as numerous or as expansive as a request allows.
 *
 * @param document resolves the schema's references
 * @param samples the ordinary values of the fields with these names, where the schema is not enough for a valid one
 * @param texts what text fields get, by description
 */
record HostileValues(JsonNode document, Map<String, Object> samples, Map<String, String> texts) {
    /** The name of the resources that exist. */
    static final String NAME = "mine";

    static final Map<String, String> MISTAKES = Map.of(
            "no text",
            "",
            "a word",
            "yesterday",
            "a number",
            "-99999999999999999999",
            "punctuation",
            "%z: /{\\\0",
            "a wrong URL",
            "http://[/");

    static final Map<String, String> COSTLY = Map.of(
            "30,000 letters", "a".repeat(30_000),
            "15,000 lines", "a\n".repeat(15_000),
            "control characters", "\1".repeat(10_000),
            "brackets", "[".repeat(30_000),
            "variables", "$(A)".repeat(8_000),
            "a pattern that repeats", "((a{100}){100}){100}");
    private static final List<Integer> NAME_LENGTHS = List.of(60, 250, 32_000);
    private static final int ELEMENTS = 4_000;

    /** @param description says which part is hostile, and in which way */
    record Value(String description, JsonNode json) {}

    private JsonNode resolve(JsonNode schema) {
        if (schema.has("$ref")) {
            return resolve(document.at(schema.get("$ref").asText().substring(1)));
        }
        for (String choice : List.of("allOf", "anyOf", "oneOf")) {
            if (schema.has(choice)) {
                return resolve(schema.get(choice).get(schema.get(choice).size() - 1));
            }
        }
        return schema;
    }

    /** Returns a value with the required fields, and those that have a sample. */
    JsonNode ordinary(JsonNode reference) {
        JsonNode schema = resolve(reference);
        if (schema.has("enum")) {
            return schema.get("enum").get(0);
        }
        if (schema.has("items")) {
            return Json.array().add(ordinary(schema.get("items")));
        }
        if (schema.has("properties") || schema.has("additionalProperties")) {
            ObjectNode group = Json.object();
            schema.path("required")
                    .forEach(name -> group.set(
                            name.asText(), ordinary(schema.get("properties").get(name.asText()))));
            schema.path("properties").fieldNames().forEachRemaining(name -> {
                Object sample = samples.get(name);
                if (sample != null) {
                    group.set(name, Json.tree(sample));
                }
            });
            return group;
        }
        return switch (schema.path("type").asText()) {
            case "integer", "number" -> Json.tree(1);
            case "boolean" -> Json.tree(true);
            default -> Json.tree(NAME);
        };
    }

    List<Value> hostile(JsonNode reference) {
        JsonNode schema = resolve(reference);
        List<Value> values = new ArrayList<>();
        if (schema.has("items")) {
            addLists(schema.get("items"), values);
        } else if (schema.has("properties")) {
            JsonNode others = ordinary(schema);
            schema.get("properties")
                    .forEachEntry(
                            (name, field) -> hostile(field).forEach(each -> values.add(with(others, name, each))));
        } else if (schema.path("additionalProperties").isObject()) {
            addMaps(schema.get("additionalProperties"), values);
        } else if (schema.path("type").asText().matches("integer|number")) {
            values.add(new Value("the largest number", Json.tree(Integer.MAX_VALUE)));
            values.add(new Value("a negative number", Json.tree(-1)));
        } else if (!schema.has("enum") && !schema.path("type").asText().equals("boolean")) {
            texts.forEach((description, text) -> values.add(new Value(description, Json.tree(text))));
        }
        return values;
    }

    /** Returns a request for each of its text fields, in which that is as long as a body allows. No file may be so long. */
    List<Value> longest(JsonNode schema) {
        JsonNode others = ordinary(schema);
        Value text = new Value("a million letters", Json.tree("a".repeat(1_000_000)));
        return schema.path("properties")
                .propertyStream()
                .filter(field -> resolve(field.getValue()).path("type").asText().equals("string"))
                .map(field -> with(others, field.getKey(), text))
                .toList();
    }

    private static Value with(JsonNode group, String name, Value inner) {
        ObjectNode copy = group.deepCopy();
        return new Value(name + ": " + inner.description, copy.set(name, inner.json));
    }

    private void addLists(JsonNode element, List<Value> values) {
        hostile(element)
                .forEach(each ->
                        values.add(new Value(each.description, Json.array().add(each.json))));
        JsonNode sample = ordinary(element);
        ArrayNode many = Json.array();
        for (int i = 0; i < ELEMENTS; i++) {
            many.add(sample.isTextual() ? Json.tree(nameOf(i)) : sample);
        }
        values.add(new Value("many elements", many));
    }

    private void addMaps(JsonNode entry, List<Value> values) {
        hostile(entry).forEach(each -> values.add(with(Json.object(), NAME, each)));
        JsonNode sample = ordinary(entry);
        // A name is often repeated for each line of its value.
        JsonNode lines = sample.isTextual() ? Json.tree("\n".repeat(15_000)) : sample;
        for (int length : NAME_LENGTHS) {
            values.add(
                    new Value("a name of " + length + " letters", Json.object().set("a".repeat(length), lines)));
        }
        ObjectNode many = Json.object();
        for (int i = 0; i < ELEMENTS; i++) {
            many.set(nameOf(i), sample.isObject() ? Json.object() : sample);
        }
        values.add(new Value("many names", many));
    }

    private static String nameOf(int number) {
        return "a" + Integer.toString(number, Character.MAX_RADIX);
    }
}

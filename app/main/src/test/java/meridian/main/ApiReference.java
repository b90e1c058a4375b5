package meridian.main;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Renders the OpenAPI document as one page. */
final class ApiReference {
    private static final String SCHEMAS = "#/components/schemas/";

    private ApiReference() {}

    static String markdown(JsonNode document) {
        Map<String, String> groups = new TreeMap<>();
        document.path("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, call) ->
                        groups.merge(call.at("/tags/0").asText(), row(method, path, call), String::concat)));
        StringBuilder page = new StringBuilder("""
                # Administration API

                This page is generated from [the OpenAPI document](../openapi.json). [The guide](../guides/api.md) has examples, \
                and explains logins and errors.

                ## Endpoints
                """);
        groups.forEach((tag, rows) -> page.append(
                "\n### /%s\n\n| request | effect | body | response |\n|---|---|---|---|\n%s".formatted(tag, rows)));
        page.append("\n## Types\n");
        document.at("/components/schemas").forEachEntry((name, schema) -> page.append(section(name, schema)));
        return page.toString();
    }

    private static String row(String method, String path, JsonNode call) {
        String parameters = call.path("parameters")
                .valueStream()
                .filter(parameter -> !parameter.path("in").asText().equals("path"))
                .map(parameter -> "`" + parameter.path("name").asText() + "`")
                .collect(joining(", "));
        return "| `%s %s` | %s | %s | %s |\n"
                .formatted(
                        method.toUpperCase(Locale.ROOT),
                        path,
                        text(call.path("summary")) + (parameters.isEmpty() ? "" : " Takes " + parameters + "."),
                        content(call.at("/requestBody/content")),
                        content(call.at("/responses/200/content")));
    }

    private static String content(JsonNode mediaTypes) {
        return mediaTypes.valueStream().map(each -> type(each.path("schema"))).collect(joining(" or "));
    }

    private static String section(String name, JsonNode schema) {
        String fields = fields("", schema).collect(joining());
        return "\n### %s\n\n%s"
                .formatted(
                        name,
                        fields.isEmpty()
                                ? type(schema) + "\n"
                                : "| field | type | meaning |\n|---|---|---|\n" + fields);
    }

    /** Returns a row for each field, including those of nested objects without a name. */
    private static Stream<String> fields(String prefix, JsonNode schema) {
        return schema.path("properties").propertyStream().flatMap(field -> {
            String name = prefix + field.getKey();
            JsonNode value = field.getValue();
            boolean isRequired = schema.path("required")
                    .valueStream()
                    .anyMatch(each -> each.asText().equals(field.getKey()));
            String row = "| `%s` | %s%s | %s |\n"
                    .formatted(name, type(value), isRequired ? ", required" : "", text(value.path("description")));
            return Stream.of(
                            Stream.of(row),
                            fields(name + ".", value),
                            fields(name + "[].", value.path("items")),
                            fields(name + ".NAME.", value.path("additionalProperties")))
                    .flatMap(rows -> rows);
        });
    }

    private static String type(JsonNode schema) {
        if (schema.has("$ref")) {
            String name = schema.get("$ref").asText().substring(SCHEMAS.length());
            return "[%s](#%s)".formatted(name, name.toLowerCase(Locale.ROOT));
        }
        if (schema.has("allOf") || schema.has("oneOf")) {
            return schema.path(schema.has("allOf") ? "allOf" : "oneOf")
                    .valueStream()
                    .map(ApiReference::type)
                    .collect(joining(" or "));
        }
        if (schema.has("enum")) {
            return schema.get("enum").valueStream().map(JsonNode::asText).collect(joining("`, `", "`", "`"));
        }
        if (schema.has("items")) {
            return "list of " + type(schema.get("items"));
        }
        if (schema.path("additionalProperties").isObject()) {
            return "map of " + type(schema.get("additionalProperties"));
        }
        return schema.path("type").asText("any");
    }

    private static String text(JsonNode description) {
        return description.asText().replace("|", "\\|").replace('\n', ' ');
    }
}

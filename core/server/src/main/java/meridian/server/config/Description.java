package meridian.server.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.server.Json;

/** Returns a sample for every key read, and records the keys as a JSON schema. */
public final class Description implements Fields {

    /** A keyword of {@link Kind#limits} gets this prefix. An editor must not enforce it, since a file may have a variable in place of the value. */
    public static final String LIMIT = "x-";

    /** The name that all samples use, so that their references resolve. */
    private static final String SOME_NAME = Kinds.NAME.example();

    private final ObjectNode schema = Json.object();
    private final ObjectNode properties =
            schema.put("type", "object").put("additionalProperties", false).putObject("properties");

    private final Map<String, Consumer<Fields>> readers = new LinkedHashMap<>();

    private Description() {}

    /** For each key of the part, the call that reads only that key. */
    static Map<String, Consumer<Fields>> readers(Part<?> part) {
        Description description = new Description();
        part.read(description);
        return description.readers;
    }

    /** The schema of a file that the part reads. */
    public static ObjectNode of(Part<?> part, String title) {
        Description description = new Description();
        part.read(description);
        ObjectNode schema = Json.object();
        schema.put("$schema", "https://json-schema.org/draft/2020-12/schema").put("title", title);
        return schema.setAll(description.schema);
    }

    /** The part's result for an empty file. */
    public static <T> T defaults(Part<T> part) {
        return part.read(new Description());
    }

    @Override
    public <T> T value(String name, Kind<T> kind, String fallback, String meaning) {
        readers.putIfAbsent(name, file -> file.value(name, kind, fallback, meaning));
        describe(properties.putObject(name), kind).put("default", fallback).put("description", meaning);
        return kind.parser().apply(fallback);
    }

    @Override
    public <T> T required(String name, Kind<T> kind, String meaning) {
        readers.putIfAbsent(name, file -> file.required(name, kind, meaning));
        schema.withArray("required").add(name);
        describe(properties.putObject(name), kind).put("description", meaning);
        return kind.parser().apply(kind.example());
    }

    @Override
    public <T> Optional<T> optional(String name, Kind<T> kind, String meaning) {
        readers.putIfAbsent(name, file -> file.optional(name, kind, meaning));
        describe(properties.putObject(name), kind).put("description", meaning);
        return Optional.empty();
    }

    @Override
    public <T> List<T> values(String name, Kind<T> kind, String meaning) {
        readers.putIfAbsent(name, file -> file.values(name, kind, meaning));
        ObjectNode either = properties.putObject(name).put("description", meaning);
        describe(either.withArray("anyOf").addObject(), kind);
        describe(either.withArray("anyOf").addObject().put("type", "array").putObject("items"), kind);
        return List.of();
    }

    @Override
    public <T> List<T> values(String name, Kind<T> kind, String fallback, String meaning) {
        readers.putIfAbsent(name, file -> file.values(name, kind, fallback, meaning));
        values(name, kind, meaning);
        ((ObjectNode) properties.get(name)).put("default", "[" + fallback + "]");
        return list(kind, fallback);
    }

    static <T> List<T> list(Kind<T> kind, String fallback) {
        return fallback.isEmpty()
                ? List.of()
                : Stream.of(fallback.split(", ", -1))
                        .<T>map(text -> kind.parser().apply(text))
                        .toList();
    }

    @Override
    public <T> T group(String name, Part<T> part, String meaning) {
        readers.putIfAbsent(name, file -> file.group(name, part, meaning));
        Description inner = new Description();
        T value = part.read(inner);
        properties.set(name, inner.schema.put("description", meaning));
        return value;
    }

    @Override
    public <T> Optional<T> optionalGroup(String name, Part<T> part, String meaning) {
        readers.putIfAbsent(name, file -> file.optionalGroup(name, part, meaning));
        group(name, part, meaning);
        return Optional.empty();
    }

    @Override
    public <T> Optional<T> groupOrSwitch(String name, Part<T> part, String meaning) {
        readers.putIfAbsent(name, file -> file.groupOrSwitch(name, part, meaning));
        group(name, part, meaning);
        ((ObjectNode) properties.get(name)).putArray("type").add("object").add("boolean");
        return Optional.empty();
    }

    @Override
    public <T> List<T> groups(String name, Part<T> part, String meaning) {
        readers.putIfAbsent(name, file -> file.groups(name, part, meaning));
        Description inner = new Description();
        T value = part.read(inner);
        properties
                .putObject(name)
                .put("type", "array")
                .put("description", meaning)
                .set("items", inner.schema);
        return List.of(value);
    }

    @Override
    public <T> Map<String, T> named(String name, Part<T> part, String meaning) {
        readers.putIfAbsent(name, file -> file.named(name, part, meaning));
        Description inner = new Description();
        T value = part.read(inner);
        properties
                .putObject(name)
                .put("type", "object")
                .put("description", meaning)
                .set("additionalProperties", inner.schema);
        return Map.of(SOME_NAME, value);
    }

    @Override
    public <T> Map<String, T> namedValues(String name, Kind<T> kind, String meaning) {
        readers.putIfAbsent(name, file -> file.namedValues(name, kind, meaning));
        ObjectNode values = properties.putObject(name).put("type", "object").put("description", meaning);
        describe(values.putObject("additionalProperties"), kind);
        return Map.of();
    }

    @Override
    public void check(boolean condition, String name, String problem) {
        // Samples need not be consistent.
    }

    @Override
    public Path folder() {
        return Path.of("");
    }

    private static ObjectNode describe(ObjectNode node, Kind<?> kind) {
        if (kind.choices().isEmpty()) {
            // Kinds with units also accept plain numbers, so the type is not only a string.
            node.put("type", kind.schema()).put("$comment", kind.expects());

            kind.limits().forEach((keyword, value) -> node.set(LIMIT + keyword, Json.tree(value)));
            if (!kind.equals(Kinds.TEXT)) {
                node.putArray("examples").add(kind.example());
            }
        } else {
            kind.choices().forEach(node.withArray("enum")::add);
        }
        return node;
    }
}

package meridian.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import meridian.server.Json;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The arguments of {@code create} and {@code set}: an option for each key of a spec that is a value, or a list or a map of values. */
final class SpecOptions {
    private final Map<String, ArgSpec> byKey = new LinkedHashMap<>();

    /**
     * @param excluded keys that get no option
     * @param spellings for some keys, the name of the option, or the label of the arguments that follow the resource's name
     */
    SpecOptions(
            CommandSpec command,
            JsonNode schema,
            Set<String> excluded,
            Map<String, String> spellings,
            boolean showsDefaults) {
        schema.path("properties").forEachEntry((key, property) -> {
            String spelling = spellings.getOrDefault(key, "--" + key);
            Optional<Class<?>> type = typeOf(property);
            // Other keys need a file.
            if (type.isPresent() && !excluded.contains(key) && command.findOption(spelling) == null) {
                String fallback = showsDefaults && type.get() == String.class
                        ? property.path("default").asText()
                        : "";
                String description = (property.path("description").asText()
                                + (fallback.isEmpty() ? "" : " Default: " + fallback + "."))
                        .replace("%", "%%");
                byKey.put(
                        key,
                        spelling.startsWith("-")
                                ? OptionSpec.builder(spelling)
                                        .type(type.get())
                                        .negatable(type.get() == Boolean.class)
                                        .paramLabel(type.get() == Map.class ? "KEY=VALUE" : "VALUE")
                                        .description(description)
                                        .build()
                                : PositionalParamSpec.builder()
                                        .type(type.get())
                                        .index(type.get() == String.class ? "1" : "1..*")
                                        .arity(type.get() == String.class ? "0..1" : "0..*")
                                        .paramLabel(spelling)
                                        .description(description)
                                        .build());
            }
        });
        byKey.values().forEach(command::add);
    }

    private static Optional<Class<?>> typeOf(JsonNode property) {
        if (property.has("anyOf")) {
            return Optional.of(List.class);
        }
        if (property.path("additionalProperties").isObject()) {
            return Optional.<Class<?>>of(Map.class)
                    .filter(_ -> !property.get("additionalProperties").has("properties"));
        }
        if (property.has("properties") || property.has("items")) {
            return Optional.empty();
        }
        return Optional.of(property.path("type").asText().equals("boolean") ? Boolean.class : String.class);
    }

    boolean isEmpty() {
        return byKey.values().stream().allMatch(argument -> argument.getValue() == null);
    }

    /**
     * Sets the keys that were given. The entries of a map are merged, and one with an empty value is removed.
     *
     * @param text returns the text of an argument, which may stand for standard input
     */
    void addTo(ObjectNode spec, UnaryOperator<String> text) {
        byKey.forEach((key, argument) -> {
            switch (argument.<Object>getValue()) {
                case null -> {}
                case Map<?, ?> entries -> {
                    ObjectNode merged = spec.get(key) instanceof ObjectNode old ? old : spec.putObject(key);
                    entries.forEach((name, value) -> merged.put(name.toString(), value.toString()));
                    merged.removeIf(value -> value.isTextual() && value.asText().isEmpty());
                }
                case String value when argument.isPositional() -> spec.put(key, text.apply(value));
                case Object value -> spec.set(key, Json.tree(value));
            }
        });
    }
}

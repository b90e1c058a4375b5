package meridian.cli.application;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Poll;
import meridian.command.Failure;
import meridian.component.application.ApplyContext;
import meridian.component.application.FileSection;
import meridian.component.application.ResourceType;
import meridian.server.Json;
import meridian.server.config.YamlTree;
import org.jspecify.annotations.Nullable;

/**
 * The difference between a resource and its declaration.
 *
 * @param current empty if it does not exist
 * @param wanted empty if the file no longer has it
 */
record ResourceChange<S>(ResourceType<S> type, String name, Optional<S> current, Optional<S> wanted) {
    private static final Duration VISIBLE_TIMEOUT = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = Json.MAPPER
            .copy()
            .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
            .setDefaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_EMPTY, JsonInclude.Include.ALWAYS));

    /** As in a file. */
    static Map<String, Object> keysOf(Object settings) {
        return new YamlTree(JSON.valueToTree(settings).toString()).content();
    }

    private static Map<String, Object> keys(Optional<?> settings) {
        return settings.map(ResourceChange::keysOf).orElse(Map.of());
    }

    Map<String, Object> currentKeys() {
        return keys(current);
    }

    String id() {
        return type.section().id(name);
    }

    String label() {
        return type.section().noun() + " \"" + name + "\"";
    }

    boolean isNeeded() {
        return !current.equals(wanted);
    }

    boolean deletesData() {
        return isNeeded() && wanted.isEmpty() && type.section().content() == FileSection.Content.DATA;
    }

    String verb() {
        if (current.isEmpty()) {
            return "Create";
        }
        return wanted.isEmpty() ? "Delete" : "Update";
    }

    /** The current values of the immutable keys that differ. */
    Map<String, Object> conflicts() {
        Map<String, Object> conflicts = new LinkedHashMap<>(keys(current));
        Map<String, Object> next = keys(wanted);
        conflicts
                .entrySet()
                .removeIf(each -> !type.immutableKeys().contains(each.getKey())
                        || each.getValue().equals(next.get(each.getKey())));
        return conflicts;
    }

    /** The removed and the added values, one per line. */
    List<String> difference() {
        List<String> before = flatten(List.of(), keys(current)).toList();
        List<String> after = flatten(List.of(), keys(wanted)).toList();
        return Stream.concat(
                        before.stream().filter(line -> !after.contains(line)).map(line -> "  - " + line),
                        after.stream().filter(line -> !before.contains(line)).map(line -> "  + " + line))
                .toList();
    }

    private static Stream<String> flatten(List<String> path, @Nullable Object value) {
        return switch (value) {
            case Map<?, ?> group ->
                group.entrySet().stream()
                        .flatMap(each ->
                                flatten(YamlTree.append(path, each.getKey().toString()), each.getValue()));
            case List<?> list ->
                IntStream.range(0, list.size())
                        .boxed()
                        .flatMap(i -> flatten(
                                list.get(i) instanceof Map ? YamlTree.append(path, i.toString()) : path, list.get(i)));
            case null -> Stream.empty();
            case Object scalar -> scalar.toString().lines().map(line -> String.join(".", path) + ": " + line);
        };
    }

    /** Returns when the cluster reports the wanted state. */
    void execute(ApplyContext context) {
        wanted.ifPresentOrElse(
                settings -> type.apply(context, name, current, settings), () -> type.delete(context, name));
        if (!Poll.until(VISIBLE_TIMEOUT, () -> hasTakenEffect(context))) {
            throw new Failure("The change was accepted, but the cluster has not confirmed it within a minute.");
        }
    }

    private boolean hasTakenEffect(ApplyContext context) {
        try {
            boolean exists = type.names(context).contains(name);
            return wanted.map(settings -> exists && settings.equals(type.get(context, name)))
                    .orElse(!exists);
        } catch (Failure _) {
            // The second request may reach a node that does not know the resource yet.
            return false;
        }
    }
}

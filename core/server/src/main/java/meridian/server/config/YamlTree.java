package meridian.server.config;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.server.Json;
import meridian.server.config.InvalidConfigException.Problem;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** A YAML file as maps, lists and strings, for files that contain other files. Scalars keep their text: 1.10 does not become 1.1. */
public final class YamlTree {
    private final Map<List<String>, Integer> lines = new LinkedHashMap<>();
    private final Map<List<String>, ScalarNode> scalars = new HashMap<>();
    private final Map<String, Object> content;
    private final Consumer<Problem> duplicates;

    /** @throws InvalidConfigException unless it is a group of keys, within the limits of {@link ConfigFile#readUntrusted} */
    public YamlTree(String yaml) {
        this(yaml, duplicate -> {
            throw new InvalidConfigException(List.of(duplicate));
        });
    }

    /** @param duplicates receives the keys that are set again, which are then ignored */
    public YamlTree(String yaml, Consumer<Problem> duplicates) {
        this.duplicates = duplicates;
        if (!(ConfigFile.parseUntrusted(yaml) instanceof MappingNode root)) {
            throw ConfigFile.invalid(null, "expected a group of keys");
        }
        content = readGroup(List.of(), root);
    }

    /** A key without a value has the value null. */
    public Map<String, Object> content() {
        return new LinkedHashMap<>(content);
    }

    /** The line of a key or list index, or else of the nearest group that contains it. */
    public int lineOf(List<String> path) {
        return path.isEmpty() ? 1 : lines.getOrDefault(path, lineOf(path.subList(0, path.size() - 1)));
    }

    /** The last path that begins on or before this line. */
    public List<String> pathAt(int line) {
        return lines.entrySet().stream()
                .filter(path -> path.getValue() <= line)
                .map(Map.Entry::getKey)
                .reduce(List.of(), (_, last) -> last);
    }

    public static List<String> append(List<String> path, String key) {
        return Stream.concat(path.stream(), Stream.of(key)).toList();
    }

    private Map<String, Object> readGroup(List<String> path, MappingNode mapping) {
        Map<String, Object> group = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            String key = ConfigFile.shown(entry.getKeyNode());
            if (group.containsKey(key)) {
                duplicates.accept(Problem.at(entry.getKeyNode().getStartMark().getLine() + 1, key, "is set twice"));
            } else {
                group.put(key, read(append(path, key), entry.getKeyNode(), entry.getValueNode()));
            }
        }
        return group;
    }

    private @Nullable Object read(List<String> path, Node start, Node value) {
        lines.put(path, start.getStartMark().getLine() + 1);
        if (value instanceof MappingNode mapping) {
            return readGroup(path, mapping);
        }
        if (value instanceof SequenceNode sequence) {
            List<Object> list = new ArrayList<>();
            sequence.getValue()
                    .forEach(each -> list.add(read(append(path, Integer.toString(list.size())), each, each)));
            return list;
        }
        if (value instanceof ScalarNode scalar) {
            scalars.put(path, scalar);
        }
        return value.getTag().equals(Tag.NULL) ? null : ConfigFile.shown(value);
    }

    /** Sets a top-level key. If it can be appended, the text keeps its lines and comments. */
    public static String withKey(String yaml, String key, Object value) {
        Map<String, Object> content = new YamlTree(yaml).content();
        content.put(key, value);
        String appended = yaml + (yaml.endsWith("\n") ? "" : "\n") + write(Map.of(key, value));
        try {
            return new YamlTree(appended).content.equals(content) ? appended : write(content);
        } catch (InvalidConfigException _) {
            return write(content);
        }
    }

    /** Replaces the value at a path with a text that needs no escapes. A file whose value was on one line keeps its lines and comments. */
    public static String withValue(String yaml, List<String> path, String value) {
        ScalarNode old = Objects.requireNonNull(new YamlTree(yaml, _ -> {}).scalars.get(path));
        int start = yaml.offsetByCodePoints(0, old.getStartMark().getIndex());
        String replaced = yaml.substring(
                start, yaml.offsetByCodePoints(0, old.getEndMark().getIndex()));
        return yaml.substring(0, start)
                + '"'
                + value
                + '"'
                + (replaced.endsWith("\n") ? "\n" : "")
                + yaml.substring(start + replaced.length());
    }

    /** Converts a JSON object to the form of {@link #content}. */
    public static Map<String, Object> contentOf(JsonNode object) {
        Map<String, Object> group = new LinkedHashMap<>();
        object.properties().forEach(each -> group.put(each.getKey(), valueOf(each.getValue())));
        return group;
    }

    private static @Nullable Object valueOf(JsonNode json) {
        if (json.isContainerNode()) {
            return json.isObject()
                    ? contentOf(json)
                    : json.valueStream().map(YamlTree::valueOf).toList();
        }
        return json.isNull() ? null : json.asText();
    }

    /** Writes JSON as YAML. Unlike {@link #write}, it quotes a string that would be read as a number or a boolean. */
    public static String writeTyped(JsonNode json) {
        return new Yaml(blockStyle()).dump(Json.MAPPER.convertValue(json, Object.class));
    }

    private static DumperOptions blockStyle() {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        // Two empty lists may be one object.
        options.setDereferenceAliases(true);
        // By default a text with a control character would become Base64.
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        return options;
    }

    /** Writes the form of {@link #content}, with one key per line. */
    public static String write(Map<String, ?> content) {
        DumperOptions options = blockStyle();
        Resolver onlyNull = new Resolver() {
            @Override
            protected void addImplicitResolvers() {
                addImplicitResolver(Tag.NULL, NULL, "~nN\0");
                addImplicitResolver(Tag.NULL, EMPTY, null);
            }
        };
        return new Yaml(new SafeConstructor(new LoaderOptions()), new Representer(options), options, onlyNull)
                .dump(content);
    }
}

package meridian.server.config;

import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * A raw value from a configuration file, to show where a setting comes from. Environment variables are not substituted,
 * and secrets are omitted.
 *
 * @param line from 1
 */
public record RawSettings(String text, int line) {
    private static final String HIDDEN = "(hidden)";
    private static final Pattern SECRET = Pattern.compile("password|secret|token|credential|jaas");

    /** All values of a valid file, by full key path. */
    public static Map<String, RawSettings> in(String yaml) {
        Map<String, RawSettings> found = new LinkedHashMap<>();
        Node root = new Yaml(new LoaderOptions()).compose(new StringReader(yaml));
        if (root != null) {
            collect("", root, found);
        }
        return found;
    }

    /** The line of a key's value, or else of the nearest group that contains it. */
    public static int lineOf(Map<String, RawSettings> values, String path) {
        RawSettings value = values.get(path);
        return value != null
                ? value.line
                : path.contains(".") ? lineOf(values, path.substring(0, path.lastIndexOf('.'))) : 1;
    }

    /** The keys whose values differ between two such files, secrets too. */
    public static List<String> changed(String before, String after) {
        Yaml yaml = new Yaml(new LoaderOptions());
        return changed("", yaml.load(before), yaml.load(after)).toList();
    }

    private static Stream<String> changed(String path, @Nullable Object before, @Nullable Object after) {
        if (Objects.requireNonNullElse(before, Map.of()) instanceof Map<?, ?> old
                && Objects.requireNonNullElse(after, Map.of()) instanceof Map<?, ?> next) {
            return Stream.concat(old.keySet().stream(), next.keySet().stream())
                    .distinct()
                    .flatMap(key -> changed((path.isEmpty() ? "" : path + ".") + key, old.get(key), next.get(key)));
        }
        return Objects.equals(before, after) ? Stream.empty() : Stream.of(path);
    }

    private static void collect(String path, Node node, Map<String, RawSettings> found) {
        if (!path.isEmpty()) {
            found.put(
                    path, new RawSettings(text(path, node), node.getStartMark().getLine() + 1));
        }
        if (node instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                String key = text("", entry.getKeyNode());
                collect(path.isEmpty() ? key : path + "." + key, entry.getValueNode(), found);
            }
        }
    }

    private static String text(String key, Node node) {
        return switch (node) {
            case ScalarNode scalar -> isSecret(key) ? HIDDEN : scalar.getValue();
            case SequenceNode list ->
                list.getValue().stream().map(each -> text(key, each)).collect(Collectors.joining(", "));
            case MappingNode group ->
                group.getValue().stream()
                        .map(entry -> text("", entry.getKeyNode()) + ": "
                                + text(text("", entry.getKeyNode()), entry.getValueNode()))
                        .collect(Collectors.joining(", ", "{", "}"));
            default -> "";
        };
    }

    /** The path of a secret file is not itself a secret. */
    private static boolean isSecret(String key) {
        return SECRET.matcher(key.toLowerCase(Locale.ROOT)).find() && !key.endsWith("-file");
    }
}

package meridian.server.config;

import java.io.StringReader;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
 * The raw values of a configuration file, to show where a setting comes from. Environment variables are not substituted,
 * and secrets are omitted. Values are looked up in the file's tree: a map of all paths would repeat each key for all
 * keys below it.
 */
public final class RawSettings {
    private static final String HIDDEN = "(hidden)";
    private static final Pattern SECRET = Pattern.compile("password|secret|token|credential|jaas");

    private final @Nullable Node root;

    /** @param line from 1 */
    public record Value(String text, int line) {}

    private RawSettings(@Nullable Node root) {
        this.root = root;
    }

    /** The file must be valid YAML. */
    public static RawSettings in(String yaml) {
        return new RawSettings(new Yaml(new LoaderOptions()).compose(new StringReader(yaml)));
    }

    /** @param path of a key, such as {@code process.command} */
    public Optional<Value> get(String path) {
        return find(root, path, true).map(node -> new Value(text(path, node), line(node)));
    }

    /** The line of a key's value, or else of the nearest group that contains it. */
    public int lineOf(String path) {
        return find(root, path, false).map(RawSettings::line).orElse(1);
    }

    /** A key may contain dots, so several may be a prefix of the path. */
    private static Optional<Node> find(@Nullable Node group, String path, boolean exactly) {
        Optional<Node> nearest = Optional.empty();
        for (NodeTuple entry : group instanceof MappingNode mapping ? mapping.getValue() : List.<NodeTuple>of()) {
            String key = ConfigFile.shown(entry.getKeyNode());
            Node value = entry.getValueNode();
            if (path.equals(key)) {
                return Optional.of(value);
            }
            if (nearest.isEmpty() && path.startsWith(key) && path.charAt(key.length()) == '.') {
                nearest = find(value, path.substring(key.length() + 1), exactly)
                        .or(() -> Optional.of(value).filter(_ -> !exactly));
            }
        }
        return nearest;
    }

    private static int line(Node node) {
        return node.getStartMark().getLine() + 1;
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

    private static String text(String key, Node node) {
        return switch (node) {
            case ScalarNode scalar -> isSecret(key) ? HIDDEN : scalar.getValue();
            case SequenceNode list ->
                list.getValue().stream().map(each -> text(key, each)).collect(Collectors.joining(", "));
            case MappingNode group ->
                group.getValue().stream()
                        .map(entry -> ConfigFile.shown(entry.getKeyNode()) + ": "
                                + text(ConfigFile.shown(entry.getKeyNode()), entry.getValueNode()))
                        .collect(Collectors.joining(", ", "{", "}"));
            default -> "";
        };
    }

    /** The path of a secret file is not itself a secret. */
    private static boolean isSecret(String key) {
        return SECRET.matcher(key.toLowerCase(Locale.ROOT)).find() && !key.endsWith("-file");
    }
}

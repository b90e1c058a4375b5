package meridian.server.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import meridian.server.Json;
import meridian.server.config.InvalidConfigException.Problem;
import meridian.server.config.Tree.Position;
import meridian.server.config.Tree.Shape;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Parses YAML into a {@link Tree}, and writes YAML. Write it only for people, or to store what a user has written:
 * code passes trees and records.
 */
public final class YamlText {
    /** Aliases may add this many nodes to the operator's file. */
    private static final int ALIASED_NODES_MAX = 100_000;

    /** The parser allows half as much, so only an alias can exceed it. */
    private static final int DEPTH_MAX = 100;

    /** All values but null stay texts. */
    private static final Resolver ONLY_NULL = new Resolver() {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
            addImplicitResolver(Tag.NULL, EMPTY, null);
        }
    };

    private final boolean isTrusted;
    private final Consumer<Problem> duplicates;
    private final Set<Node> anchored = Collections.newSetFromMap(new IdentityHashMap<>());
    private int nodesLeft;

    private YamlText(String yaml, boolean isTrusted, Consumer<Problem> duplicates) {
        this.isTrusted = isTrusted;
        this.duplicates = duplicates;
        this.nodesLeft = yaml.length() + ALIASED_NODES_MAX;
    }

    /**
     * Parses the operator's file.
     *
     * @throws InvalidConfigException unless it is a group of distinct keys
     */
    public static Tree parse(String yaml) {
        return parse(yaml, YamlText::refuse);
    }

    static Tree parse(String yaml, Consumer<Problem> duplicates) {
        return new YamlText(yaml, true, duplicates).convertRoot(compose(yaml));
    }

    /** Parses a text from a client: at most 64 KiB, with short keys, and without aliases, which can expand it to gigabytes. */
    public static Tree parseUntrusted(String yaml) {
        return parseUntrusted(yaml, YamlText::refuse);
    }

    /** @param duplicates receives the keys that are set again, which are then ignored */
    public static Tree parseUntrusted(String yaml, Consumer<Problem> duplicates) {
        return new YamlText(yaml, false, duplicates).convertRoot(compose(requireParsable(yaml, "the file is")));
    }

    /**
     * Returns the text, unless it is too long for {@link #parseUntrusted}.
     *
     * @param subject begins the message, with its verb
     */
    public static String requireParsable(String yaml, String subject) {
        if (yaml.length() > Tree.UNTRUSTED_LENGTH_MAX) {
            throw InvalidConfigException.at(0, "", subject + " larger than 64 KiB");
        }
        return yaml;
    }

    private static void refuse(Problem problem) {
        throw new InvalidConfigException(List.of(problem));
    }

    /** Returns null for an empty file. */
    private static @Nullable Node compose(String yaml) {
        LoaderOptions options = new LoaderOptions();
        try {
            return new Composer(new ParserImpl(new StreamReader(yaml), options), ONLY_NULL, options).getSingleNode();
        } catch (MarkedYAMLException e) {
            throw InvalidConfigException.at(line(e.getProblemMark()), "", "this is not YAML: " + e.getProblem());
        } catch (YAMLException | NumberFormatException e) {
            // The scanner does not check the range of an escaped character.
            throw InvalidConfigException.at(1, "", "this is not YAML: " + e.getMessage());
        }
    }

    private static int line(@Nullable Mark mark) {
        return mark == null ? 1 : mark.getLine() + 1;
    }

    private Tree convertRoot(@Nullable Node root) {
        if (root == null) {
            return Tree.group(Position.root(1), Map.of());
        }
        Tree tree = convert(Position.root(line(root.getStartMark())), root, 0);
        if (!tree.isGroup()) {
            refuse(tree.problem("keys belong here, not '" + tree.text() + "'"));
        }
        return tree;
    }

    private Tree convert(Position position, Node node, int depth) {
        // The parser replaces an alias by the node of its anchor, which so occurs twice.
        if (!isTrusted && node.getAnchor() != null && !anchored.add(node)) {
            throw InvalidConfigException.at(position.line(), "", "YAML aliases are not supported");
        }
        if (--nodesLeft < 0 || depth > DEPTH_MAX) {
            throw InvalidConfigException.at(position.line(), "", "the aliases expand to too many keys");
        }
        if (node instanceof MappingNode mapping) {
            return convertGroup(position, mapping, depth);
        }
        if (node instanceof SequenceNode sequence) {
            List<Tree> elements = new ArrayList<>();
            for (Node each : sequence.getValue()) {
                elements.add(convert(position.below(elements.size(), line(each.getStartMark())), each, depth + 1));
            }
            return Tree.list(position, elements);
        }
        ScalarNode scalar = (ScalarNode) node;
        return Tree.value(position, shapeOf(scalar), scalar.getValue());
    }

    private Tree convertGroup(Position position, MappingNode mapping, int depth) {
        Map<String, Tree> entries = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            int line = line(entry.getKeyNode().getStartMark());
            String key = convert(position.below("", line), entry.getKeyNode(), depth + 1)
                    .text();
            if (!isTrusted) {
                Tree.requireShortKey(key, line);
            }
            Tree value = convert(position.below(key, line), entry.getValueNode(), depth + 1);
            if (entries.putIfAbsent(key, value) != null) {
                duplicates.accept(value.problem("is set twice"));
            }
        }
        return Tree.group(position, entries);
    }

    private static Shape shapeOf(ScalarNode scalar) {
        if (scalar.getTag().equals(Tag.NULL)) {
            return Shape.NOTHING;
        }
        return switch (scalar.getScalarStyle()) {
            case SINGLE_QUOTED, DOUBLE_QUOTED, JSON_SCALAR_STYLE -> Shape.QUOTED;
            case LITERAL -> Shape.BLOCK;
            case PLAIN, FOLDED -> Shape.PLAIN;
        };
    }

    /** Sets a top-level key of a user's text. If the key can be appended, the text keeps its lines and comments. */
    public static String withKey(String yaml, String key, Object value) {
        JsonNode content = parseUntrusted(yaml).with(key, Json.tree(value)).json();
        String appended = yaml + (yaml.endsWith("\n") ? "" : "\n") + write(Json.tree(Map.of(key, value)));
        try {
            return parseUntrusted(appended).json().equals(content) ? appended : write(content);
        } catch (InvalidConfigException _) {
            return write(content);
        }
    }

    /** Replaces the value at a path with a text that needs no escapes. A file whose value was on one line keeps its lines and comments. */
    public static String withValue(String yaml, List<String> path, String value) {
        Node old = Objects.requireNonNull(compose(yaml));
        for (String key : path) {
            old = ((MappingNode) old)
                    .getValue().stream()
                            .filter(entry -> entry.getKeyNode() instanceof ScalarNode name
                                    && name.getValue().equals(key))
                            .findFirst()
                            .orElseThrow()
                            .getValueNode();
        }
        int start = yaml.offsetByCodePoints(0, old.getStartMark().getIndex());
        int end = yaml.offsetByCodePoints(0, old.getEndMark().getIndex());
        // A group in block style ends where the next key begins.
        String replaced = yaml.substring(start, end);
        String rest = replaced.substring(replaced.stripTrailing().length());
        String lineBreak = rest.contains("\n") ? rest.substring(rest.lastIndexOf('\n')) : "";
        return yaml.substring(0, start) + '"' + value + '"' + lineBreak + yaml.substring(end);
    }

    /** Writes JSON as YAML for other programs too. Unlike {@link #write}, it quotes a string that would be read as a number or a boolean. */
    public static String writeTyped(JsonNode json) {
        return new Yaml(blockStyle()).dump(Json.MAPPER.convertValue(json, Object.class));
    }

    /** Writes JSON as a user would write a file, with one key per line. */
    public static String write(JsonNode json) {
        DumperOptions options = blockStyle();
        return new Yaml(new SafeConstructor(new LoaderOptions()), new Representer(options), options, ONLY_NULL)
                .dump(Json.MAPPER.convertValue(Tree.of(json).json(), Object.class));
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

    /** Parses keys that a node has stored for other nodes: as a JSON object, or as YAML if version 1.0.0 wrote them. */
    public static Tree parseGenerated(String text) {
        if (!text.startsWith("{\"")) {
            return parseUntrusted(text);
        }
        try {
            return Tree.of(Json.read(text));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}

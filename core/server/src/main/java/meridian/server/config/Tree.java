package meridian.server.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import meridian.server.Json;
import meridian.server.config.InvalidConfigException.Problem;
import org.jspecify.annotations.Nullable;

/**
 * A node of a parsed file or of a request's JSON, which knows its path and its line. It is immutable.
 *
 * <p>Input is parsed once, by {@link YamlText} or {@link #of}. Code passes on the subtree that concerns another part,
 * and {@link ConfigFile} reads it there, so that a problem has the line that the user wrote. Values keep their text:
 * 1.10 does not become 1.1.
 */
public final class Tree {
    /** A client may send this many characters. */
    static final int UNTRUSTED_LENGTH_MAX = 64 << 10;

    /** Paths and messages repeat a key many times. YAML has the same limit, except for a key after a question mark. */
    static final int UNTRUSTED_KEY_LENGTH_MAX = 1024;

    public static final Tree EMPTY = group(Position.root(0), Map.of());

    private final Position position;
    private final Shape shape;
    private final String text;
    private final List<Tree> elements;
    private final Map<String, Tree> entries;

    enum Shape {
        /** A key that is absent, or has no value. */
        NOTHING,
        PLAIN,
        QUOTED,
        /** A value that begins below its key, after a {@code |}. */
        BLOCK,
        LIST,
        GROUP
    }

    /**
     * A position refers to its parent, since a text for each path would repeat a long key for all keys below it.
     *
     * @param key in its group, or the index in its list
     */
    record Position(@Nullable Position parent, String key, int line) {
        static Position root(int line) {
            return new Position(null, "", line);
        }

        Position below(Object child, int at) {
            return new Position(this, child.toString(), at);
        }
    }

    private Tree(Position position, Shape shape, String text, List<Tree> elements, Map<String, Tree> entries) {
        this.position = position;
        this.shape = shape;
        this.text = text;
        this.elements = elements;
        this.entries = entries;
    }

    static Tree value(Position position, Shape shape, String text) {
        return new Tree(position, shape, text, List.of(), Map.of());
    }

    static Tree list(Position position, List<Tree> elements) {
        return new Tree(position, Shape.LIST, "a list", List.copyOf(elements), Map.of());
    }

    static Tree group(Position position, Map<String, Tree> entries) {
        return new Tree(position, Shape.GROUP, "a group of keys", List.of(), Collections.unmodifiableMap(entries));
    }

    /** Converts JSON. Its nodes have the line 0. */
    public static Tree of(JsonNode json) {
        return of(Position.root(0), json);
    }

    /** Converts a client's JSON, which has the limits of {@link YamlText#parseUntrusted}. */
    public static Tree ofUntrusted(JsonNode json) {
        if (untrustedLength(json) > UNTRUSTED_LENGTH_MAX) {
            throw InvalidConfigException.at(0, "", "the keys and values are larger than 64 KiB");
        }
        return of(json);
    }

    private static long untrustedLength(JsonNode json) {
        // Even an empty value needs two characters in a file.
        long length = 2L + json.asText().length();
        for (Map.Entry<String, JsonNode> entry : json.properties()) {
            length += requireShortKey(entry.getKey(), 0).length();
        }
        for (JsonNode child : json) {
            length += untrustedLength(child);
        }
        return length;
    }

    static String requireShortKey(String key, int line) {
        if (key.length() > UNTRUSTED_KEY_LENGTH_MAX) {
            throw InvalidConfigException.at(
                    line, "", "a key has more than " + UNTRUSTED_KEY_LENGTH_MAX + " characters");
        }
        return key;
    }

    private static Tree of(Position position, JsonNode json) {
        if (json.isObject()) {
            Map<String, Tree> entries = new LinkedHashMap<>();
            json.forEachEntry((key, value) -> entries.put(key, of(position.below(key, position.line), value)));
            return group(position, entries);
        }
        if (json.isArray()) {
            List<Tree> elements = new ArrayList<>();
            json.forEach(element -> elements.add(of(position.below(elements.size(), position.line), element)));
            return list(position, elements);
        }
        if (json.isNull() || json.isMissingNode()) {
            return value(position, Shape.NOTHING, "null");
        }
        // Like a block in a file, a text of several lines is read without the line break at its end.
        return value(position, json.asText().contains("\n") ? Shape.PLAIN : Shape.QUOTED, json.asText());
    }

    /** Returns the line of its key, from 1, or 0 if the input was not a file. An absent key has that of its group. */
    public int line() {
        return position.line;
    }

    /** Returns its key in its group, or its index in its list. */
    public String key() {
        return position.key;
    }

    /** Returns the keys and indexes that lead to it, such as {@code gateway.routes.0.service}. */
    public String path() {
        return pathBelow(EMPTY);
    }

    @SuppressWarnings("ReferenceEquality") // Comparing two positions by value would compare all their parents.
    String pathBelow(Tree ancestor) {
        List<String> keys = new ArrayList<>();
        for (Position at = position; at != ancestor.position && at.parent != null; at = at.parent) {
            keys.addFirst(at.key);
        }
        return String.join(".", keys);
    }

    /** Returns a problem of this node. */
    public Problem problem(String message) {
        return Problem.at(line(), path(), message);
    }

    /** Returns a problem that a reader of this subtree has found, as one of the whole input. */
    public Problem inWhole(Problem problem) {
        String path = path();
        return new Problem(
                problem.line() == 0 ? find(problem.path()).line() : problem.line(),
                path.isEmpty() || problem.path().isEmpty() ? path + problem.path() : path + "." + problem.path(),
                problem(problem.text()).text());
    }

    /** Returns whether its key is absent, or has no value. */
    public boolean isNothing() {
        return shape == Shape.NOTHING;
    }

    public boolean isValue() {
        return !isNothing() && !isList() && !isGroup();
    }

    public boolean isList() {
        return shape == Shape.LIST;
    }

    public boolean isGroup() {
        return shape == Shape.GROUP;
    }

    /** Returns whether its text begins on the line after its key, and keeps its line breaks. */
    public boolean isBlock() {
        return shape == Shape.BLOCK;
    }

    boolean isQuoted() {
        return shape == Shape.QUOTED;
    }

    /** Returns a value as it was written. For a list or a group it returns a description, for messages. */
    public String text() {
        return text;
    }

    /** Returns the elements of a list. Another node counts as a list of one, and {@link #isNothing nothing} as an empty one. */
    public List<Tree> elements() {
        return isList() || isNothing() ? elements : List.of(this);
    }

    /** Returns the entries of a group, in the order of the input. Other nodes have none. */
    public Map<String, Tree> entries() {
        return entries;
    }

    /** Returns whether the group has this key, even without a value. */
    public boolean has(String key) {
        return entries.containsKey(key);
    }

    /** Returns the node of a key. It {@link #isNothing is nothing} if the key is absent, but has a position even then. */
    public Tree get(String key) {
        Tree found = entries.get(key);
        return found != null ? found : value(position.below(key, line()), Shape.NOTHING, "");
    }

    /** Returns the node at a path such as {@code process.command}, even if it is absent. A key may contain dots. */
    public Tree find(String path) {
        if (path.isEmpty()) {
            return this;
        }
        if (has(path)) {
            return get(path);
        }
        for (Tree child : children()) {
            if (path.equals(child.key())) {
                return child;
            }
            if (path.startsWith(child.key()) && path.charAt(child.key().length()) == '.') {
                return child.find(path.substring(child.key().length() + 1));
            }
        }
        return get(path);
    }

    /** Returns the elements of a list, or the values of a group. */
    Collection<Tree> children() {
        return isList() ? elements : entries.values();
    }

    /** Returns the key of an entry as a value, for a group whose keys are names. An invalid name is a problem of the group. */
    Tree keyOf(Tree entry) {
        return value(new Position(position.parent, key(), entry.line()), Shape.PLAIN, entry.key());
    }

    /** Returns this group without some keys. Any other node yields an empty group at its position. */
    public Tree without(Collection<String> keys) {
        Map<String, Tree> rest = new LinkedHashMap<>(entries);
        keys.forEach(rest::remove);
        return group(position, rest);
    }

    /** Returns this group without all other keys. */
    public Tree only(Collection<String> keys) {
        Map<String, Tree> rest = new LinkedHashMap<>(entries);
        rest.keySet().retainAll(keys);
        return group(position, rest);
    }

    /** Returns this group with a key that the user has not written in this way. It gets the line of the key or the group. */
    public Tree with(String key, JsonNode value) {
        return with(of(get(key).position, value));
    }

    /** Returns this group with those keys of the defaults that it lacks, also in the groups below it. */
    public Tree withDefaults(JsonNode defaults) {
        Tree all = this;
        for (Map.Entry<String, JsonNode> entry : defaults.properties()) {
            Tree given = get(entry.getKey());
            if (given.isNothing()) {
                all = all.with(entry.getKey(), entry.getValue());
            } else if (given.isGroup()) {
                all = all.with(given.withDefaults(entry.getValue()));
            }
        }
        return all;
    }

    /** Returns this group with a changed copy of one of its nodes. */
    public Tree with(Tree child) {
        Map<String, Tree> next = new LinkedHashMap<>(entries);
        next.put(child.key(), child);
        return group(position, next);
    }

    /** Returns this group with a changed copy of each of its nodes. */
    public Tree map(UnaryOperator<Tree> change) {
        Map<String, Tree> next = new LinkedHashMap<>(entries);
        next.replaceAll((_, child) -> change.apply(child));
        return group(position, next);
    }

    /** Returns its content, in which all values are strings. Two trees mean the same if these are equal. */
    public JsonNode json() {
        return switch (shape) {
            case NOTHING -> NullNode.getInstance();
            case PLAIN, QUOTED, BLOCK -> TextNode.valueOf(text);
            case LIST -> {
                ArrayNode array = Json.array();
                elements.forEach(element -> array.add(element.json()));
                yield array;
            }
            case GROUP -> object();
        };
    }

    /** Returns the {@link #json} of a group, as a new object. */
    public ObjectNode object() {
        ObjectNode object = Json.object();
        entries.forEach((key, value) -> object.set(key, value.json()));
        return object;
    }
}

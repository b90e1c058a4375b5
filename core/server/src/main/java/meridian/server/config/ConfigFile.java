package meridian.server.config;

import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Spelling;
import meridian.server.Regexes;
import meridian.server.config.InvalidConfigException.Problem;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** One group of keys in a YAML file. A value may contain {@code ${env:NAME}} if the reader supplies the environment. */
public final class ConfigFile implements Fields {
    /** Reading ends after this many, because each problem may cost as much time and memory as the whole file. */
    public static final int PROBLEMS_MAX = 100;

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{env:(\\w+)(?::-([^}]*))?}");
    private static final int UNTRUSTED_LENGTH_MAX = 64 << 10;

    /** YAML itself has this limit, except for a key that follows a question mark. Paths and messages repeat a key many times. */
    private static final int UNTRUSTED_KEY_LENGTH_MAX = 1024;

    /** Compiled, they take about 10 MiB. */
    private static final int CONFINED_REGEX_SIZE_MAX = 200_000;

    private static final int CONFINED_LIMIT_FACTOR = 4;

    private static final Node NOTHING = new MappingNode(Tag.MAP, List.of(), DumperOptions.FlowStyle.AUTO);

    private final Path folder;
    private final Confinement confinement;
    private final Function<String, Optional<String>> environment;
    private final String path;
    private final int line;
    private final List<Problem> problems;
    private final References references;
    private final Map<String, Node> given = new LinkedHashMap<>();
    private final Map<String, Integer> lines = new LinkedHashMap<>();
    private final List<String> known = new ArrayList<>();

    private record Confinement(Function<Path, Optional<String>> pathRefusal, boolean capsLimits) {
        static final Confinement NONE = new Confinement(_ -> Optional.empty(), false);
    }

    private ConfigFile(
            Path folder,
            Confinement confinement,
            Function<String, Optional<String>> environment,
            String path,
            int line,
            List<Problem> problems,
            References references) {
        this.folder = folder;
        this.confinement = confinement;
        this.environment = environment;
        this.path = path;
        this.line = line;
        this.problems = problems;
        this.references = references;
    }

    /**
     * @param folder where relative paths in the file start
     * @throws InvalidConfigException with all problems at once
     */
    public static <T> T read(String yaml, Path folder, Part<T> part) {
        return read(yaml, folder, _ -> Optional.empty(), part);
    }

    /** @param environment the variables; the file's author can read them, so it must be the operator */
    public static <T> T read(String yaml, Path folder, Function<String, Optional<String>> environment, Part<T> part) {
        return draft(yaml, folder, Confinement.NONE, environment, part).orThrow();
    }

    /**
     * Reads a text whose author is not the operator. It has the limits of {@link #readUntrusted}, and one for its regular expressions.
     * It may raise a count or a size whose name ends in {@code -max} only to four times the default.
     *
     * @param pathRefusal is asked about every value that is a path, and says why the text's author may not name it
     */
    public static <T> T readConfined(
            String yaml, Path folder, Function<Path, Optional<String>> pathRefusal, Part<T> part) {
        parseUntrusted(yaml);
        long regexSize = 0;
        for (Event event : events(yaml)) {
            regexSize += event instanceof ScalarEvent scalar ? Regexes.sizeIfCompiled(scalar.getValue()) : 0;
            if (regexSize > CONFINED_REGEX_SIZE_MAX) {
                throw invalid(event.getStartMark(), "the regular expressions are too large together");
            }
        }
        return draft(yaml, folder, new Confinement(pathRefusal, true), _ -> Optional.empty(), part)
                .orThrow();
    }

    private static <T> Draft<T> draft(
            String yaml,
            Path folder,
            Confinement confinement,
            Function<String, Optional<String>> environment,
            Part<T> part) {
        List<Problem> problems = new ArrayList<>();
        References references = new References();
        try {
            T value = new ConfigFile(folder, confinement, environment, "", 1, problems, references)
                    .read(part, "", parse(yaml));
            problems.addAll(references.problems());
            problems.sort(Comparator.comparingInt(Problem::line));
            return new Draft<>(value, problems);
        } catch (TooManyProblems _) {
            problems.sort(Comparator.comparingInt(Problem::line));
            problems.add(new Problem(problems.getLast().line(), "", "there are more problems than these"));
            throw new InvalidConfigException(problems);
        }
    }

    /** As {@code read} for a text from a client: at most 64 KiB, with short keys, and without aliases, which can expand it to gigabytes. */
    public static <T> T readUntrusted(String yaml, Part<T> part) {
        return draftUntrusted(yaml, part).orThrow();
    }

    /** As above, but it throws only if the text is not YAML, exceeds those limits, or has too many problems. */
    public static <T> Draft<T> draftUntrusted(String yaml, Part<T> part) {
        parseUntrusted(yaml);
        return draft(yaml, Path.of(""), Confinement.NONE, _ -> Optional.empty(), part);
    }

    static Node parseUntrusted(String yaml) {
        if (yaml.length() > UNTRUSTED_LENGTH_MAX) {
            throw invalid(null, "the file is larger than 64 KiB");
        }
        Node root = parse(yaml);
        for (Event event : events(yaml)) {
            if (event instanceof AliasEvent) {
                throw invalid(event.getStartMark(), "YAML aliases are not supported");
            }
        }
        requireShortKeys(root);
        return root;
    }

    private static void requireShortKeys(Node node) {
        if (node instanceof SequenceNode sequence) {
            sequence.getValue().forEach(ConfigFile::requireShortKeys);
        } else if (node instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                if (shown(entry.getKeyNode()).length() > UNTRUSTED_KEY_LENGTH_MAX) {
                    throw invalid(
                            entry.getKeyNode().getStartMark(),
                            "a key has more than " + UNTRUSTED_KEY_LENGTH_MAX + " characters");
                }
                requireShortKeys(entry.getValueNode());
            }
        }
    }

    private static Iterable<Event> events(String yaml) {
        return new Yaml(new LoaderOptions()).parse(new StringReader(yaml));
    }

    static InvalidConfigException invalid(@Nullable Mark mark, String message) {
        return new InvalidConfigException(List.of(new Problem(line(mark), "", message)));
    }

    /** Whether the text sets the key of a group. It must be parsable. */
    public static boolean sets(String yaml, String group, String key) {
        return entry(parse(yaml), group).flatMap(inner -> entry(inner, key)).isPresent();
    }

    private static Optional<Node> entry(Node node, String key) {
        return node instanceof MappingNode mapping
                ? mapping.getValue().stream()
                        .filter(entry -> shown(entry.getKeyNode()).equals(key))
                        .map(NodeTuple::getValueNode)
                        .findFirst()
                : Optional.empty();
    }

    private static Node parse(String yaml) {
        try {
            Node root = new Yaml(new LoaderOptions()).compose(new StringReader(yaml));
            return root == null ? NOTHING : root;
        } catch (MarkedYAMLException e) {
            throw invalid(e.getProblemMark(), "this is not YAML: " + e.getProblem());
        } catch (YAMLException e) {
            throw invalid(null, "this is not YAML: " + e.getMessage());
        }
    }

    private <T> T read(Part<T> part, String where, Node node) {
        int begin = line(node.getStartMark());
        if (!(node instanceof MappingNode mapping)) {
            report(Problem.at(begin, where, "keys belong here, not '" + shown(node) + "'"));
            return Description.defaults(part);
        }
        ConfigFile inner = new ConfigFile(folder, confinement, environment, where, begin, problems, references);
        mapping.getValue().forEach(inner::take);
        int before = problems.size();
        try {
            T value = part.read(inner);
            inner.reportUnknown();
            return value;
        } catch (IllegalArgumentException e) {
            if (problems.size() == before) {
                for (String problem : Checks.problemsOf(e)) {
                    report(new Problem(begin, where, problem.startsWith(where) ? problem : where + ": " + problem));
                }
            }
            inner.readRemaining(part);
            return Description.defaults(part);
        }
    }

    /** Checks the keys that a part did not reach before it threw. */
    private void readRemaining(Part<?> part) {
        Description.readers(part).forEach((name, reader) -> {
            if (!known.contains(name)) {
                reader.accept(this);
            }
        });
        reportUnknown();
    }

    @Override
    public void check(boolean condition, String name, String problem) {
        if (!condition && problems.stream().noneMatch(each -> each.path().equals(within(name)))) {
            int at = lines.getOrDefault(name, line);
            report(path.isEmpty() ? new Problem(at, name, problem) : Problem.at(at, path, problem));
        }
    }

    private void take(NodeTuple entry) {
        String name = shown(entry.getKeyNode());
        lines.put(name, line(entry.getKeyNode().getStartMark()));
        if (given.put(name, entry.getValueNode()) != null) {
            reportError(name, "is set twice");
        }
    }

    private void reportUnknown() {
        given.keySet().stream()
                .filter(name -> !known.contains(name))
                .forEach(name -> reportError(
                        name,
                        "no such key; "
                                + Spelling.closest(name, known)
                                        .map(meant -> "did you mean " + meant + "?")
                                        .orElse("known here: " + String.join(", ", known))));
    }

    private void report(Problem problem) {
        if (problems.size() >= PROBLEMS_MAX) {
            throw new TooManyProblems();
        }
        problems.add(problem);
    }

    /** It is not an {@link IllegalArgumentException}, after which reading continues. */
    private static final class TooManyProblems extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private void reportError(String name, String what) {
        report(Problem.at(lines.getOrDefault(name, line), within(name), what));
    }

    private String within(String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    @Override
    public <T> T value(String name, Kind<T> kind, String fallback, String meaning) {
        T value = optional(name, kind, meaning).orElseGet(() -> kind.parser().apply(fallback));
        if (confinement.capsLimits
                && name.endsWith("-max")
                && value instanceof Number limit
                && kind.parser().apply(fallback) instanceof Number usual
                && usual.longValue() > 0
                && limit.longValue() > CONFINED_LIMIT_FACTOR * usual.longValue()) {
            reportError(
                    name,
                    "may be at most " + CONFINED_LIMIT_FACTOR + " times its default of " + fallback
                            + " here, so that the nodes cannot run out of memory");
        }
        return value;
    }

    @Override
    public <T> T required(String name, Kind<T> kind, String meaning) {
        Optional<T> value = optional(name, kind, meaning);
        if (value.isEmpty()) {
            reportError(name, "is missing; expected " + kind.expects());
        }
        return value.orElseGet(() -> kind.parser().apply(kind.example()));
    }

    @Override
    public <T> Optional<T> optional(String name, Kind<T> kind, String meaning) {
        return find(name).map(node -> parse(kind, name, node));
    }

    private Optional<Node> find(String name) {
        known.add(name);
        return Optional.ofNullable(given.get(name)).filter(node -> !isNothing(node));
    }

    private <T> T parse(Kind<T> kind, String name, Node node) {
        String text = shown(node);
        try {
            if (node instanceof ScalarNode scalar) {
                // Spaces within quotes are meant. Those around a block or a variable's value are not.
                boolean isQuoted = scalar.getScalarStyle() == DumperOptions.ScalarStyle.SINGLE_QUOTED
                        || scalar.getScalarStyle() == DumperOptions.ScalarStyle.DOUBLE_QUOTED;
                text = isQuoted && !VARIABLE.matcher(text).find()
                        ? text
                        : fill(text).strip();
                T value = kind.parser().apply(text);
                if (value instanceof Path file) {
                    confinement.pathRefusal.apply(folder.resolve(file)).ifPresent(reason -> reportError(name, reason));
                }
                if (!kind.group().isEmpty()) {
                    references.use(line(node.getStartMark()), within(name), text, kind.group());
                }
                return value;
            }
        } catch (NoSuchElementException missing) {
            report(Problem.at(line(node.getStartMark()), within(name), String.valueOf(missing.getMessage())));
            return kind.parser().apply(kind.example());
        } catch (RuntimeException _) {
            // Libraries refuse a value with any exception. The expected format is more helpful than their error.
        }
        report(Problem.at(line(node.getStartMark()), within(name), "'" + text + "' is not " + kind.expects()));
        return kind.parser().apply(kind.example());
    }

    /** Substitutes environment variables. An empty one counts as unset, as in a shell. */
    private String fill(String text) {
        return VARIABLE.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(environment
                        .apply(found.group(1))
                        .filter(value -> !value.isEmpty())
                        .or(() -> Optional.ofNullable(found.group(2)))
                        .orElseThrow(() -> new NoSuchElementException(
                                "there is no variable " + found.group(1) + " in the environment"))));
    }

    @Override
    public <T> List<T> values(String name, Kind<T> kind, String meaning) {
        return elements(name, element -> parse(kind, name, element));
    }

    @Override
    public <T> List<T> values(String name, Kind<T> kind, String fallback, String meaning) {
        List<T> values = values(name, kind, meaning);
        return given.containsKey(name) ? values : Description.list(kind, fallback);
    }

    @Override
    public <T> T group(String name, Part<T> part, String meaning) {
        return read(part, within(name), find(name).orElse(NOTHING));
    }

    @Override
    public <T> Optional<T> optionalGroup(String name, Part<T> part, String meaning) {
        return find(name).map(node -> read(part, within(name), node));
    }

    @Override
    public <T> Optional<T> groupOrSwitch(String name, Part<T> part, String meaning) {
        return find(name)
                .filter(node -> !(node instanceof ScalarNode) || parse(Kinds.YES_OR_NO, name, node))
                .map(node -> read(part, within(name), node instanceof ScalarNode ? NOTHING : node));
    }

    @Override
    public <T> List<T> groups(String name, Part<T> part, String meaning) {
        return elements(name, element -> read(part, within(name), element));
    }

    private <T> List<T> elements(String name, Function<Node, T> reader) {
        Optional<Node> node = find(name);
        if (node.isPresent() && node.get() instanceof SequenceNode sequence) {
            return sequence.getValue().stream().map(reader).toList();
        }
        return node.map(reader).stream().toList();
    }

    @Override
    public <T> Map<String, T> named(String name, Part<T> part, String meaning) {
        Map<String, T> values = new LinkedHashMap<>();
        for (NodeTuple entry : entries(name, "names belong here, each with its keys")) {
            String key = parse(Kinds.NAME, name, entry.getKeyNode());
            Node value = entry.getValueNode();
            if (values.put(key, read(part, within(name) + "." + key, isNothing(value) ? NOTHING : value)) != null) {
                reportError(name, "has " + key + " twice");
            }
        }
        if (path.isEmpty()) {
            references.define(name, values.keySet());
        }
        return values;
    }

    @Override
    public <T> Map<String, T> namedValues(String name, Kind<T> kind, String meaning) {
        Map<String, T> values = new LinkedHashMap<>();
        for (NodeTuple entry : entries(name, "names belong here, each with its value")) {
            String key = shown(entry.getKeyNode());
            if (values.put(key, parse(kind, name + "." + key, entry.getValueNode())) != null) {
                reportError(name, "has " + key + " twice");
            }
        }
        return values;
    }

    private List<NodeTuple> entries(String name, String expected) {
        Optional<Node> node = find(name);
        if (node.isPresent() && node.get() instanceof MappingNode mapping) {
            return mapping.getValue();
        }
        node.ifPresent(_ -> reportError(name, expected));
        return List.of();
    }

    @Override
    public Path folder() {
        return folder;
    }

    /** A key without a value stands for its defaults. */
    private static boolean isNothing(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    private static int line(@Nullable Mark mark) {
        return mark == null ? 1 : mark.getLine() + 1;
    }

    static String shown(Node node) {
        return node instanceof ScalarNode scalar
                ? scalar.getValue()
                : node.getNodeId() == NodeId.sequence ? "a list" : "a group of keys";
    }
}

package meridian.server.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Spelling;
import meridian.server.Regexes;
import meridian.server.config.InvalidConfigException.Problem;

/**
 * Reads one group of keys of a {@link Tree}. A value may contain {@code ${env:NAME}} if the reader supplies the environment.
 *
 * <p>The paths of its problems start at the tree that it was given; {@link Tree#inWhole} completes them.
 */
public final class ConfigFile implements Fields {
    /** Reading ends after this many, because each problem may cost as much time and memory as the whole file. */
    public static final int PROBLEMS_MAX = 100;

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{env:(\\w+)(?::-([^}]*))?}");

    /** Compiled, they take about 10 MiB. */
    private static final int CONFINED_REGEX_SIZE_MAX = 200_000;

    private static final int CONFINED_LIMIT_FACTOR = 4;

    private final Reading reading;
    private final Tree given;

    /** The group's name in messages, which is its path without the indexes of lists. */
    private final String label;

    private final List<String> known = new ArrayList<>();

    private record Confinement(Function<Path, Optional<String>> pathRefusal, boolean capsLimits) {
        static final Confinement NONE = new Confinement(_ -> Optional.empty(), false);
    }

    /**
     * What the readers of all groups share.
     *
     * @param invalidPaths of the values that were replaced by samples, whose checks mean nothing
     */
    private record Reading(
            Tree root,
            Path folder,
            Confinement confinement,
            Function<String, Optional<String>> environment,
            List<Problem> problems,
            Set<String> invalidPaths,
            References references) {
        Reading(Tree root, Path folder, Confinement confinement, Function<String, Optional<String>> environment) {
            this(root, folder, confinement, environment, new ArrayList<>(), new HashSet<>(), new References());
        }

        /** @param found the problems of the text from which the tree was parsed */
        <T> Draft<T> run(Part<T> part, List<Problem> found) {
            try {
                found.forEach(this::report);
                T value = new ConfigFile(this, root, "").read(part);
                problems.addAll(references.problems());
                problems.sort(Comparator.comparingInt(Problem::line));
                return new Draft<>(value, problems);
            } catch (TooManyProblems _) {
                problems.sort(Comparator.comparingInt(Problem::line));
                problems.add(new Problem(problems.getLast().line(), "", "there are more problems than these"));
                throw new InvalidConfigException(problems);
            }
        }

        void report(Problem problem) {
            if (problems.size() >= PROBLEMS_MAX) {
                throw new TooManyProblems();
            }
            problems.add(problem);
        }
    }

    /** It is not an {@link IllegalArgumentException}, after which reading continues. */
    private static final class TooManyProblems extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private ConfigFile(Reading reading, Tree given, String label) {
        this.reading = reading;
        this.given = given;
        this.label = label;
    }

    /**
     * Reads the operator's file.
     *
     * @param folder where relative paths in the file start
     * @throws InvalidConfigException with all problems at once
     */
    public static <T> T read(String yaml, Path folder, Part<T> part) {
        return read(yaml, folder, _ -> Optional.empty(), part);
    }

    /** @param environment the variables; the file's author can read them, so it must be the operator */
    public static <T> T read(String yaml, Path folder, Function<String, Optional<String>> environment, Part<T> part) {
        return read(yaml, UnaryOperator.identity(), folder, environment, part);
    }

    /** @param change is applied to the parsed file before it is read */
    public static <T> T read(
            String yaml,
            UnaryOperator<Tree> change,
            Path folder,
            Function<String, Optional<String>> environment,
            Part<T> part) {
        List<Problem> duplicates = new ArrayList<>();
        Tree tree = change.apply(YamlText.parse(yaml, duplicates::add));
        return new Reading(tree, folder, Confinement.NONE, environment)
                .run(part, duplicates)
                .orThrow();
    }

    /** @throws InvalidConfigException with all problems at once */
    public static <T> T read(Tree tree, Part<T> part) {
        return draft(tree, part).orThrow();
    }

    /** Reads a tree that may be invalid. It throws only if there are too many problems. */
    public static <T> Draft<T> draft(Tree tree, Part<T> part) {
        return new Reading(tree, Path.of(""), Confinement.NONE, _ -> Optional.empty()).run(part, List.of());
    }

    /**
     * Reads a tree whose author is not the operator, and which may name files. Its regular expressions have a limit, and it
     * may raise a count or a size whose name ends in {@code -max} only to four times the default.
     *
     * @param pathRefusal is asked about every value that is a path, and says why the author may not name it
     */
    public static <T> T readConfined(
            Tree tree, Path folder, Function<Path, Optional<String>> pathRefusal, Part<T> part) {
        var _ = requireSmallRegexes(tree, 0);
        return new Reading(tree, folder, new Confinement(pathRefusal, true), _ -> Optional.empty())
                .run(part, List.of())
                .orThrow();
    }

    /** Any value may be a regular expression. Returns the size of those up to and including this node. */
    private static long requireSmallRegexes(Tree node, long sizeBefore) {
        long size = sizeBefore + (node.isValue() ? Regexes.sizeIfCompiled(node.text()) : 0);
        if (size > CONFINED_REGEX_SIZE_MAX) {
            throw InvalidConfigException.at(node.line(), "", "the regular expressions are too large together");
        }
        for (Tree child : node.children()) {
            size = requireSmallRegexes(child, size);
        }
        return size;
    }

    /** Reads a group below this one. A key without a value stands for the group's defaults. */
    private <T> T read(Part<T> part, String name, Tree group) {
        return new ConfigFile(reading, group, labelOf(name)).read(part);
    }

    private <T> T read(Part<T> part) {
        if (!given.isGroup() && !given.isNothing()) {
            report(given, label, "keys belong here, not '" + given.text() + "'");
            return Description.defaults(part);
        }
        int before = reading.problems.size();
        try {
            T value = part.read(this);
            reportUnknown();
            return value;
        } catch (IllegalArgumentException e) {
            if (reading.problems.size() == before) {
                for (String problem : Checks.problemsOf(e)) {
                    reportThrown(problem);
                }
            }
            readRemaining(part);
            return Description.defaults(part);
        }
    }

    /** A part's message may begin with the label of the group, or with that of the key at fault. */
    private void reportThrown(String message) {
        String prefix = labelOf("");
        int colon = message.indexOf(':');
        String key =
                message.startsWith(prefix) && colon > prefix.length() ? message.substring(prefix.length(), colon) : "";
        String text = message.startsWith(label) ? message : withLabel(label, message);
        reading.report(new Problem(given.find(key).line(), given.pathBelow(reading.root), text));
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
        if (condition) {
            return;
        }
        Tree node = given.find(name);
        String path = node.pathBelow(reading.root);
        boolean isInvalidAlready = !name.isEmpty()
                && reading.invalidPaths.stream()
                        .anyMatch(each -> each.equals(path) || (node.isList() && each.startsWith(path + ".")));
        if (!isInvalidAlready) {
            reading.report(new Problem(node.line(), path, withLabel(label, problem)));
        }
    }

    private void reportUnknown() {
        for (String name : given.entries().keySet()) {
            if (!known.contains(name)) {
                String hint = Spelling.closest(name, known)
                        .map(meant -> "did you mean " + meant + "?")
                        .orElse("known here: " + String.join(", ", known));
                reportKey(name, "no such key; " + hint);
            }
        }
    }

    private void reportKey(String name, String message) {
        report(given.get(name), labelOf(name), message);
    }

    private void report(Tree node, String nodeLabel, String message) {
        reading.report(problem(node, nodeLabel, message));
        reading.invalidPaths.add(node.pathBelow(reading.root));
    }

    private Problem problem(Tree node, String nodeLabel, String message) {
        return new Problem(node.line(), node.pathBelow(reading.root), withLabel(nodeLabel, message));
    }

    private static String withLabel(String label, String message) {
        return label.isEmpty() ? message : label + ": " + message;
    }

    private String labelOf(String name) {
        return label.isEmpty() ? name : label + "." + name;
    }

    @Override
    public <T> T value(String name, Kind<T> kind, String fallback, String meaning) {
        T value = optional(name, kind, meaning).orElseGet(() -> kind.parser().apply(fallback));
        if (reading.confinement.capsLimits
                && name.endsWith("-max")
                && value instanceof Number limit
                && kind.parser().apply(fallback) instanceof Number usual
                && usual.longValue() > 0
                && limit.longValue() > CONFINED_LIMIT_FACTOR * usual.longValue()) {
            reportKey(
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
            reportKey(name, "is missing; expected " + kind.expects());
        }
        return value.orElseGet(() -> kind.parser().apply(kind.example()));
    }

    @Override
    public <T> Optional<T> optional(String name, Kind<T> kind, String meaning) {
        Tree node = use(name);
        return node.isNothing() ? Optional.empty() : Optional.of(parse(kind, name, node));
    }

    private Tree use(String name) {
        known.add(name);
        return given.get(name);
    }

    private <T> T parse(Kind<T> kind, String name, Tree node) {
        String text = node.text();
        try {
            if (!node.isList() && !node.isGroup()) {
                // Spaces within quotes are meant. Those around a block or a variable's value are not.
                if (!node.isQuoted() || VARIABLE.matcher(text).find()) {
                    text = fill(text).strip();
                }
                T value = kind.parser().apply(text);
                if (value instanceof Path file) {
                    Optional<String> refusal = reading.confinement.pathRefusal.apply(reading.folder.resolve(file));
                    refusal.ifPresent(reason -> report(node, labelOf(name), reason));
                }
                if (!kind.group().isEmpty()) {
                    reading.references.use(text, kind.group(), message -> problem(node, labelOf(name), message));
                }
                return value;
            }
        } catch (NoSuchElementException missing) {
            report(node, labelOf(name), String.valueOf(missing.getMessage()));
            return kind.parser().apply(kind.example());
        } catch (RuntimeException _) {
            // Libraries refuse a value with any exception. The expected format is more helpful than their error.
        }
        report(node, labelOf(name), "'" + text + "' is not " + kind.expects());
        return kind.parser().apply(kind.example());
    }

    /** Substitutes environment variables. An empty one counts as unset, as in a shell. */
    private String fill(String text) {
        return VARIABLE.matcher(text).replaceAll(found -> {
            String value = reading.environment.apply(found.group(1)).orElse("");
            String fallback = found.group(2);
            if (value.isEmpty() && fallback == null) {
                throw new NoSuchElementException("there is no variable " + found.group(1) + " in the environment");
            }
            return Matcher.quoteReplacement(value.isEmpty() ? fallback : value);
        });
    }

    @Override
    public <T> List<T> values(String name, Kind<T> kind, String meaning) {
        return use(name).elements().stream()
                .map(element -> parse(kind, name, element))
                .toList();
    }

    @Override
    public <T> List<T> values(String name, Kind<T> kind, String fallback, String meaning) {
        List<T> values = values(name, kind, meaning);
        return given.has(name) ? values : Description.list(kind, fallback);
    }

    @Override
    public <T> T group(String name, Part<T> part, String meaning) {
        return read(part, name, use(name));
    }

    @Override
    public <T> Optional<T> optionalGroup(String name, Part<T> part, String meaning) {
        Tree node = use(name);
        return node.isNothing() ? Optional.empty() : Optional.of(read(part, name, node));
    }

    @Override
    public <T> Optional<T> groupOrSwitch(String name, Part<T> part, String meaning) {
        Tree node = given.get(name);
        if (!node.isValue()) {
            return optionalGroup(name, part, meaning);
        }
        boolean isOn = parse(Kinds.YES_OR_NO, name, use(name));
        return isOn ? Optional.of(read(part, name, node.only(List.of()))) : Optional.empty();
    }

    @Override
    public <T> List<T> groups(String name, Part<T> part, String meaning) {
        List<T> values = new ArrayList<>();
        for (Tree element : use(name).elements()) {
            if (element.isNothing()) {
                report(element, labelOf(name), "keys belong here, not '" + element.text() + "'");
                values.add(Description.defaults(part));
            } else {
                values.add(read(part, name, element));
            }
        }
        return List.copyOf(values);
    }

    @Override
    public <T> Map<String, T> named(String name, Part<T> part, String meaning) {
        Map<String, T> values = new LinkedHashMap<>();
        for (Tree entry : entries(name, "names belong here, each with its keys")) {
            String key = parse(Kinds.NAME, name, given.get(name).keyOf(entry));
            if (values.put(key, read(part, name + "." + key, entry)) != null) {
                reportKey(name, "has " + key + " twice");
            }
        }
        if (label.isEmpty()) {
            reading.references.define(name, values.keySet());
        }
        return values;
    }

    @Override
    public <T> Map<String, T> namedValues(String name, Kind<T> kind, String meaning) {
        Map<String, T> values = new LinkedHashMap<>();
        for (Tree entry : entries(name, "names belong here, each with its value")) {
            values.put(entry.key(), parse(kind, name + "." + entry.key(), entry));
        }
        return values;
    }

    private Iterable<Tree> entries(String name, String expected) {
        Tree node = use(name);
        if (!node.isGroup() && !node.isNothing()) {
            reportKey(name, expected);
        }
        return node.entries().values();
    }

    @Override
    public Path folder() {
        return reading.folder;
    }
}

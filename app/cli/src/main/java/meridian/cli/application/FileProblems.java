package meridian.cli.application;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.command.Failure;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;
import meridian.server.config.YamlTree;

/** Collects the problems of an application file, with their lines. */
final class FileProblems {
    private static final Pattern WITH_LINE = Pattern.compile("line (\\d+): (.*)");

    private final YamlTree file;
    private final List<Problem> problems = new ArrayList<>();

    private final Set<List<String>> rejected = new HashSet<>();

    FileProblems(String yaml) {
        this.file = new YamlTree(yaml, problems::add);
    }

    YamlTree file() {
        return file;
    }

    void add(List<String> path, String message) {
        problems.add(new Problem(file.lineOf(path), prefix(path) + message));
    }

    private static String prefix(List<String> path) {
        return path.isEmpty() ? "" : String.join(".", path) + ": ";
    }

    /**
     * Returns nothing if the work fails.
     *
     * @param excerpt the part of the file at this path, to which the lines in the work's errors refer
     */
    <T> Optional<T> attempt(List<String> path, String excerpt, Supplier<T> work) {
        try {
            return Optional.of(work.get());
        } catch (IllegalArgumentException | Failure e) {
            Map<String, YamlTree> parsed = new HashMap<>();
            Supplier<YamlTree> tree = () -> parsed.computeIfAbsent(excerpt, YamlTree::new);
            long lines = excerpt.lines().count();
            String.valueOf(e.getMessage()).lines().forEach(message -> addFromExcerpt(path, tree, lines, message));
            return Optional.empty();
        }
    }

    private void addFromExcerpt(List<String> path, Supplier<YamlTree> excerpt, long lines, String message) {
        Matcher located = WITH_LINE.matcher(message);
        if (!located.matches()) {
            add(path, message);
            return;
        }
        int line = Integer.parseInt(located.group(1));
        List<String> inFile = new ArrayList<>(path);
        if (line <= lines) {
            inFile.addAll(excerpt.get().pathAt(line));
        }
        rejected.add(inFile);
        problems.add(new Problem(file.lineOf(inFile), prefix(path) + located.group(2)));
    }

    /** Whether an {@link #attempt} has found a problem at this key. */
    boolean isRejected(List<String> path) {
        return rejected.contains(path);
    }

    void throwIfAny() {
        if (!problems.isEmpty()) {
            problems.sort(Comparator.comparingInt(Problem::line));
            throw new InvalidConfigException(problems);
        }
    }
}

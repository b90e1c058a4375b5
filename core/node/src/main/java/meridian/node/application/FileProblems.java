package meridian.node.application;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.server.Refusal;
import meridian.server.config.ConfigFile;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;
import meridian.server.config.YamlTree;

/** Collects the problems of an application file, with their lines. */
final class FileProblems {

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
        problems.add(Problem.at(file.lineOf(path), String.join(".", path), message));
    }

    /** Checking a resource is costly, and a file has room for thousands. */
    void throwIfTooMany() {
        if (problems.size() >= ConfigFile.PROBLEMS_MAX) {
            problems.sort(Comparator.comparingInt(Problem::line));
            problems.add(new Problem(problems.getLast().line(), "", "there may be more problems than these"));
            throw new InvalidConfigException(problems);
        }
    }

    /**
     * Returns nothing if the work fails.
     *
     * @param excerpt the part of the file at this path, to which the lines in the work's errors refer
     */
    <T> Optional<T> attempt(List<String> path, String excerpt, Supplier<T> work) {
        try {
            return Optional.of(work.get());
        } catch (InvalidConfigException e) {
            YamlTree tree = new YamlTree(excerpt);
            long lines = excerpt.lines().count();
            for (Problem problem : e.problems()) {
                List<String> inFile = new ArrayList<>(path);
                if (problem.line() == 0) {
                    inFile.add(problem.path());
                } else if (problem.line() <= lines) {
                    inFile.addAll(tree.pathAt(problem.line()));
                }
                rejected.add(inFile);
                problems.add(new Problem(
                        file.lineOf(inFile),
                        String.join(".", inFile),
                        Problem.at(0, String.join(".", path), problem.text()).text()));
            }
        } catch (IllegalArgumentException | Refusal e) {
            String.valueOf(e.getMessage()).lines().forEach(message -> add(path, message));
        }
        return Optional.empty();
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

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
import meridian.server.config.Tree;

/** Collects the problems of an application file. */
final class FileProblems {
    private final List<Problem> problems = new ArrayList<>();
    private final Set<String> rejected = new HashSet<>();

    void add(Problem problem) {
        problems.add(problem);
    }

    void add(Tree node, String message) {
        add(node.problem(message));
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
     * @param part of the file that the work reads
     */
    <T> Optional<T> attempt(Tree part, Supplier<T> work) {
        try {
            return Optional.of(work.get());
        } catch (InvalidConfigException e) {
            for (Problem problem : e.problems()) {
                add(part.inWhole(problem));
                rejected.add(problems.getLast().path());
            }
        } catch (Refusal e) {
            if (e.code().isTemporary()) {
                // The file may be right, and the request can be repeated.
                throw e;
            }
            e.getMessage().lines().forEach(message -> add(part, message));
        }
        return Optional.empty();
    }

    /** Whether an {@link #attempt} has found a problem at this key. */
    boolean isRejected(Tree node) {
        return rejected.contains(node.path());
    }

    void throwIfAny() {
        if (!problems.isEmpty()) {
            problems.sort(Comparator.comparingInt(Problem::line));
            throw new InvalidConfigException(problems);
        }
    }
}

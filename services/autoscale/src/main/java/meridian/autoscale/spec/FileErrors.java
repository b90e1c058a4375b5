package meridian.autoscale.spec;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import meridian.server.config.Draft;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;
import meridian.server.config.Tree;

/** Collects the errors of a file that was parsed, with their line numbers. */
public final class FileErrors {
    private final Tree file;
    private final Set<Problem> errors = new LinkedHashSet<>();

    private final Draft<?> draft;

    public FileErrors(Tree file) {
        this(file, new Draft<>(file, List.of()));
    }

    /** Begins with the problems of the draft. Its invalid keys get no further errors. */
    FileErrors(Tree file, Draft<?> draft) {
        this.file = file;
        this.draft = draft;
        errors.addAll(draft.problems());
    }

    boolean isInvalid(String path) {
        return !draft.isValid(path);
    }

    boolean isSet(String path) {
        return !file.find(path).isNothing();
    }

    /** @param path of a key, such as {@code process.command} */
    public void require(boolean condition, String path, String message) {
        if (!condition && draft.isValid(path)) {
            errors.add(Problem.at(file.find(path).line(), path, message));
        }
    }

    public void throwIfAny() {
        InvalidConfigException.throwIfAny(errors);
    }
}

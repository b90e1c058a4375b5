package meridian.autoscale.spec;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import meridian.server.config.Draft;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;
import meridian.server.config.RawSettings;

/** Collects the errors of a file that was parsed, with their line numbers. */
public final class FileErrors {
    private final RawSettings values;
    private final Set<Problem> errors = new LinkedHashSet<>();

    private final Draft<?> draft;

    public FileErrors(String text) {
        this(text, new Draft<>(text, List.of()));
    }

    /** Begins with the problems of the draft. Its invalid keys get no further errors. */
    FileErrors(String text, Draft<?> draft) {
        this.values = RawSettings.in(text);
        this.draft = draft;
        errors.addAll(draft.problems());
    }

    boolean isInvalid(String path) {
        return !draft.isValid(path);
    }

    boolean isSet(String path) {
        return values.get(path)
                .filter(value -> !value.text().matches("|~|null"))
                .isPresent();
    }

    /** @param path of a key, such as {@code process.command} */
    public void require(boolean condition, String path, String message) {
        if (!condition && draft.isValid(path)) {
            errors.add(Problem.at(values.lineOf(path), path, message));
        }
    }

    public void throwIfAny() {
        InvalidConfigException.throwIfAny(errors);
    }
}

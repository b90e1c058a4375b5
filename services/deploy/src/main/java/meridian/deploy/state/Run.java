package meridian.deploy.state;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.function.Consumer;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a job, a release command or a one-off command.
 *
 * @param number counts the runs of its job or service
 * @param release whose process it runs
 * @param command empty for that of the job. That of a user may only refer to it: see {@code RunCommands}
 * @param dueMillis its time in the schedule, or that of the request. Its repetitions have the same
 * @param attempt from 1
 * @param node empty until one is chosen
 * @param startedMillis 0 until its node has claimed it
 * @param changedMillis when it entered its state
 * @param interactive whether a user has its input and its output; null for false
 */
public record Run(
        long number,
        Trigger trigger,
        int release,
        List<String> command,
        Limits limits,
        long dueMillis,
        int attempt,
        String node,
        State state,
        long startedMillis,
        long changedMillis,
        @Nullable Integer exitCode,
        String message,
        @Nullable Boolean interactive) {
    public enum Trigger {
        SCHEDULE,
        USER,
        RELEASE;

        @JsonValue
        public String label() {
            return Kind.written(this);
        }
    }

    public enum State {
        /** No node has claimed it, so it can still be given to another. */
        PENDING,
        RUNNING,
        /** Its node has been told to stop it. */
        STOPPING,
        /** Its node is down. It may still run until its lease has expired. */
        UNREACHABLE,
        SUCCEEDED,
        CANCELLED,
        /** Another run was active. */
        SKIPPED,
        /** It could not start in time. */
        MISSED,
        FAILED,
        TIMED_OUT,
        /** Its outcome is unknown. */
        LOST;

        public boolean isActive() {
            return compareTo(UNREACHABLE) <= 0;
        }

        public boolean isFailure() {
            return compareTo(MISSED) >= 0;
        }

        @JsonValue
        public String label() {
            return Kind.written(this);
        }
    }

    /** They are stored with the run, so that all nodes use the same lease. */
    public record Limits(long startingDeadlineMillis, long timeoutMillis, long leaseMillis) {}

    /** Returns a run that {@link Runs#add} has yet to number. */
    public static Run pending(Trigger trigger, int release, List<String> command, Limits limits, long dueMillis) {
        return new Run(
                0, trigger, release, command, limits, dueMillis, 1, "", State.PENDING, 0, dueMillis, null, "", null);
    }

    public String id(String job) {
        return job + "-" + number;
    }

    Run numbered(long next) {
        return with(copy -> copy.number = next);
    }

    public Run withInput() {
        return with(copy -> copy.interactive = true);
    }

    public boolean hasInput() {
        return Boolean.TRUE.equals(interactive);
    }

    public Run on(String other) {
        return with(copy -> copy.node = other);
    }

    public Run started(long millis) {
        return enter(State.RUNNING, millis, "").with(copy -> copy.startedMillis = millis);
    }

    public Run enter(State next, long millis, String reason) {
        return ended(next, millis, null, reason);
    }

    public Run ended(State next, long millis, @Nullable Integer code, String reason) {
        return with(copy -> {
            copy.state = next;
            copy.changedMillis = millis;
            copy.exitCode = code;
            copy.message = reason;
        });
    }

    /** Returns it as stopping, or as cancelled if it has not started. */
    public Run cancelled(long millis, String reason) {
        return state == State.PENDING
                ? enter(State.CANCELLED, millis, reason)
                : state == State.RUNNING ? enter(State.STOPPING, millis, reason) : this;
    }

    public Run repeated(int ofRelease, long millis) {
        return pending(trigger, ofRelease, command, limits, dueMillis).with(copy -> {
            copy.attempt = attempt + 1;
            copy.changedMillis = millis;
        });
    }

    private Run with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return copy.toRun();
    }

    /** Has the components that change, so that a method can set them by name. */
    private final class Copy {
        long number = Run.this.number;
        int attempt = Run.this.attempt;
        String node = Run.this.node;
        State state = Run.this.state;
        long startedMillis = Run.this.startedMillis;
        long changedMillis = Run.this.changedMillis;

        @Nullable
        Integer exitCode = Run.this.exitCode;

        String message = Run.this.message;

        @Nullable
        Boolean interactive = Run.this.interactive;

        Run toRun() {
            return new Run(
                    number,
                    trigger,
                    release,
                    command,
                    limits,
                    dueMillis,
                    attempt,
                    node,
                    state,
                    startedMillis,
                    changedMillis,
                    exitCode,
                    message,
                    interactive);
        }
    }
}

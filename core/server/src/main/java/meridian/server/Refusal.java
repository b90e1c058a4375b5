package meridian.server;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Disk;
import org.jspecify.annotations.Nullable;

/**
 * A start, a request or an operation that has failed for a reason other than a bug. Its code is for programs, and its message gives a
 * person the cause and the remedy. Both reach the caller of another node or process.
 */
public final class Refusal extends RuntimeException {
    private final Code code;

    /** The reason, for programs. The administration API responds with its HTTP status. Its name is sent to other nodes. */
    public enum Code {
        /** The request is wrong, whatever the state of the cluster is. */
        INVALID(400),
        UNAUTHENTICATED(401),
        PERMISSION_DENIED(403),
        NOT_FOUND(404),
        /** The state of the cluster does not allow it. */
        REFUSED(409),
        /** The resource is not the version that the request expects. */
        CHANGED(412),
        ALREADY_EXISTS(412),
        /** Too many requests, or another change of the same resource, are in progress. */
        BUSY(429),
        INTERNAL(500),
        /** Nothing was changed, and the request can be repeated. */
        UNAVAILABLE(503),
        /** The change may have happened or not. */
        UNKNOWN_OUTCOME(504);

        private final int status;

        Code(int status) {
            this.status = status;
        }

        public int status() {
            return status;
        }

        /** Returns nothing for an unknown name, as a newer node or a hostile process may send. */
        public static Optional<Code> named(String name) {
            return Stream.of(values()).filter(each -> each.name().equals(name)).findFirst();
        }

        /** Returns the code for the error response of another HTTP API. */
        public static Code of(int status) {
            return Stream.of(values())
                    .filter(each -> each.status == status)
                    .findFirst()
                    .orElse(REFUSED);
        }

        /** Returns whether the same request may succeed later, without anyone's action. */
        public boolean isTemporary() {
            return this == BUSY || this == UNAVAILABLE || this == UNKNOWN_OUTCOME;
        }
    }

    public Refusal(Code code, String message) {
        this(code, message, null);
    }

    public Refusal(Code code, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /** @param noun in lower case, such as "topic" */
    public static Refusal notFound(String noun, String name) {
        return new Refusal(
                Code.NOT_FOUND,
                Character.toUpperCase(noun.charAt(0)) + noun.substring(1) + " \"" + name + "\" does not exist.");
    }

    /** Returns the refusal that has failed a future, if it was one. */
    public static Optional<Refusal> in(Throwable failure) {
        return Tasks.unwrap(failure) instanceof Refusal refusal ? Optional.of(refusal) : Optional.empty();
    }

    /** Gives a failure another message. If it is a refusal, it keeps its code. */
    public static Refusal wrapping(Throwable failure, Code otherwise, String message) {
        return new Refusal(in(failure).map(Refusal::code).orElse(otherwise), message, failure);
    }

    public Code code() {
        return code;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }

    public static void unless(boolean holds, Code code, String message) {
        if (!holds) {
            throw new Refusal(code, message);
        }
    }

    /**
     * Parses a part of a request.
     *
     * @param what names that part, such as "secret"
     * @param parser throws {@link IllegalArgumentException} for invalid input
     */
    public static <T> T unlessValid(String what, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new Refusal(Code.INVALID, "Invalid " + what + ": " + e.getMessage(), e);
        }
    }

    /** Work that waits, and is interrupted only when the node stops. */
    public interface Wait<T> {
        T get() throws InterruptedException;
    }

    /** Returns the result of the work, or refuses because the node is stopping. */
    public static <T> T unlessStopping(Wait<T> work) {
        try {
            return work.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Refusal(Code.UNAVAILABLE, "The node is stopping.", e);
        }
    }

    /**
     * Reads a file that a setting names, or refuses with the error.
     *
     * @param parser throws {@link IllegalArgumentException} for invalid content
     */
    public static <T> T unlessReadable(String setting, Path file, Disk disk, Function<byte[], T> parser) {
        try {
            return parser.apply(disk.read(file));
        } catch (UncheckedIOException e) {
            throw new Refusal(Code.REFUSED, setting + ": " + file + " cannot be read: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new Refusal(Code.REFUSED, setting + ": " + file + ", " + e.getMessage(), e);
        }
    }
}

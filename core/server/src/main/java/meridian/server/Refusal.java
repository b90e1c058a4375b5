package meridian.server;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Disk;

/** A refused start or operation, with a message that gives the operator the cause and the remedy. */
public final class Refusal extends RuntimeException {
    private final Code code;

    /** The reason, for programs. The administration API responds with its HTTP status. */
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

        public static Code of(int status) {
            return Stream.of(values())
                    .filter(each -> each.status == status)
                    .findFirst()
                    .orElse(REFUSED);
        }
    }

    public Refusal(String message) {
        this(Code.REFUSED, message);
    }

    public Refusal(Code code, String message) {
        super(message);
        this.code = code;
    }

    /** @param noun in lower case, such as "topic" */
    public static Refusal notFound(String noun, String name) {
        return new Refusal(
                Code.NOT_FOUND,
                Character.toUpperCase(noun.charAt(0)) + noun.substring(1) + " \"" + name + "\" does not exist.");
    }

    public Code code() {
        return code;
    }

    public static void unless(boolean holds, String message) {
        if (!holds) {
            throw new Refusal(message);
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
            throw new Refusal(setting + ": " + file + " cannot be read: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new Refusal(setting + ": " + file + ", " + e.getMessage());
        }
    }
}

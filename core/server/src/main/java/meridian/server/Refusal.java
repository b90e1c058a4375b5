package meridian.server;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.Function;
import meridian.base.Disk;

/** A refused start or operation, with a message that gives the operator the cause and the remedy. */
public final class Refusal extends RuntimeException {
    public Refusal(String message) {
        super(message);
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

package meridian.command;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;

/** The user's terminal, while it passes each key on at once and echoes none. */
public final class RawTerminal implements AutoCloseable {
    private final String settings = stty("-g");

    public record Size(int rows, int columns) {}

    private RawTerminal() {
        var _ = stty("raw", "-echo");
    }

    /** Returns nothing unless both standard input and standard output are a terminal. */
    public static Optional<RawTerminal> open() {
        return Screen.terminal().map(_ -> new RawTerminal());
    }

    public Size size() {
        String[] numbers = stty("size").split(" ", 2);
        return new Size(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
    }

    private static String stty(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(Stream.of("stty"), Stream.of(arguments)).toList())
                .redirectInput(ProcessBuilder.Redirect.INHERIT);
        try {
            return Bytes.wrap(builder.start().getInputStream().readAllBytes())
                    .toUtf8()
                    .strip();
        } catch (IOException e) {
            throw new Failure("Failed to set up the terminal: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        var _ = stty(settings);
    }
}

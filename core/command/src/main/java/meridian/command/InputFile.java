package meridian.command;

import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The file that a command reads, which is given as its argument or with {@code -f}. */
public final class InputFile {
    @Parameters(arity = "0..1", paramLabel = "FILE", description = "The file, or - for standard input.")
    private @Nullable Path argument;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "The same as the argument FILE.")
    private @Nullable Path option;

    public Path path() {
        if ((argument == null) == (option == null)) {
            throw new Failure("Name one file, as the argument or with -f.");
        }
        return argument == null ? Objects.requireNonNull(option) : argument;
    }
}

package meridian.chaos.host;

import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a test needs of the machine. Where that is missing the test is skipped and says why; in CI it fails. */
public final class Needs {
    private static final Mechanisms MECHANISMS = Mechanisms.probe(
            Path.of("target", "probe-" + ProcessHandle.current().pid()).toAbsolutePath());

    private Needs() {}

    public static void require(Set<Mechanism> needed) {
        MECHANISMS.missing(needed).ifPresent(Needs::abandon);
    }

    /** @param source the Debian package that has it */
    public static void program(String name, String source) {
        boolean isThere = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, name)));
        if (!isThere) {
            abandon("There is no " + name + " here: install Debian's package " + source);
        }
    }

    private static void abandon(String reason) {
        if (Optional.ofNullable(System.getenv("CI")).isPresent()) {
            fail(reason);
        }
        abort(reason);
    }
}

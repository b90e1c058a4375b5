package meridian.bench.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.bench.BenchFailure;

/** Finds installed programs. */
public final class Binaries {
    private Binaries() {}

    /** The user's PATH. */
    public static String searchPath() {
        return Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin");
    }

    /** A program from a Debian package, wherever it is installed. */
    public static Path installed(String name, String debianPackage) {
        return find(name, searchPath() + ":/usr/sbin")
                .orElseThrow(() -> new BenchFailure(name + " is not installed: run `sudo apt-get install "
                        + debianPackage + "` (where Debian also starts a service of that name, `sudo systemctl disable"
                        + " --now " + name + "` stops it)."));
    }

    /** The first of this name in the folders, which colons separate. */
    public static Optional<Path> find(String name, String searchPath) {
        return Stream.of(searchPath.split(":", -1))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
    }
}

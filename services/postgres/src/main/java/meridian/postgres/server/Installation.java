package meridian.postgres.server;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;

/** The programs of one major version of PostgreSQL. */
public record Installation(int major, Path folder) {
    public static final String ADVICE =
            "Install PostgreSQL 15 or newer, for example with `apt install postgresql`, or name its folder in postgres.binaries.";

    private static final int OLDEST = 15;
    private static final int NEWEST_SEARCHED = 40;
    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) (\\d+)");

    /** @param configured none for the usual places */
    public static List<Installation> find(List<Path> configured, Disk disk) {
        return (configured.isEmpty() ? usualFolders() : configured.stream())
                .filter(folder -> Stream.of("postgres", "initdb", "pg_basebackup", "pg_rewind")
                        .map(folder::resolve)
                        .allMatch(disk::exists))
                .map(folder -> new Installation(major(folder), folder.toAbsolutePath()))
                .filter(found -> found.major >= OLDEST)
                .toList();
    }

    /** Returns whether it has a library that some systems put into a separate package. */
    boolean hasLibrary(String name, Disk disk) {
        Path root = root(disk);
        return Stream.of("lib", "lib/postgresql", "lib64/pgsql")
                .anyMatch(each -> disk.exists(root.resolve(each).resolve(name + ".so")));
    }

    /** Returns the file that describes an extension, if that is installed. */
    public Optional<String> controlFile(String extension, Disk disk) {
        Path root = root(disk);
        return Stream.of("share", "share/postgresql", "/usr/share/postgresql/" + major)
                .filter(each -> !each.startsWith("/") || root.startsWith("/usr/lib/postgresql"))
                .map(each -> root.resolve(each).resolve("extension/" + extension + ".control"))
                .filter(disk::exists)
                .findFirst()
                .map(file -> Bytes.wrap(disk.read(file)).toUtf8());
    }

    private Path root(Disk disk) {
        return disk.withoutLinks(folder.resolve("postgres")).resolve("../..").normalize();
    }

    private static Stream<Path> usualFolders() {
        return Stream.concat(
                        IntStream.rangeClosed(OLDEST, NEWEST_SEARCHED)
                                .boxed()
                                .flatMap(major -> Stream.of(
                                        "/usr/lib/postgresql/" + major + "/bin", "/usr/pgsql-" + major + "/bin")),
                        Stream.of(Shell.PATH.split(":")))
                .map(Path::of)
                .filter(Path::isAbsolute);
    }

    private static int major(Path folder) {
        Matcher version = VERSION.matcher(Shell.asNode("\"$1/postgres\" --version || true", folder.toString()));
        return version.find() ? Integer.parseInt(version.group(1)) : 0;
    }
}

package meridian.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;

/** Finds the command {@code meridian}. */
final class Executable {
    /** The artifact {@code meridian-server-linux-ARCHITECTURE} has these resources, with the suffixes {@code .tar.gz} and {@code .sha256}. */
    private static final String ARCHIVE = "/meridian/server/"
            + System.getProperty("os.name").toLowerCase(Locale.ROOT) + "-" + System.getProperty("os.arch");

    private Executable() {}

    /** Returns the one that a system property names, or else that of the class path, or else that of the PATH. */
    static String find() throws IOException {
        String named = System.getProperty("meridian.executable");
        if (named != null) {
            return named;
        }
        try (InputStream checksum = Executable.class.getResourceAsStream(ARCHIVE + ".sha256")) {
            if (checksum == null) {
                return "meridian";
            }
            String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
            Path folder =
                    Path.of(cache, "meridian", new String(checksum.readAllBytes(), StandardCharsets.US_ASCII).strip());
            if (!Files.exists(folder)) {
                unpack(folder);
            }
            return folder.resolve("bin/meridian").toString();
        }
    }

    /** Several JVMs may do this at once, so the folder gets its name only when it is complete. */
    private static void unpack(Path folder) throws IOException {
        String script = """
                mkdir -p "${1%/*}"; draft=$(mktemp -d "$1.XXXXXX"); trap 'rm -rf "$draft"' EXIT
                tar -xzf - -C "$draft" --strip-components 1
                mv -T "$draft" "$1" || test -d "$1"
                """;
        Process tar = new ProcessBuilder("sh", "-ec", script, "sh", folder.toString())
                .redirectErrorStream(true)
                .start();
        try (InputStream archive = Objects.requireNonNull(Executable.class.getResourceAsStream(ARCHIVE + ".tar.gz"));
                OutputStream input = tar.getOutputStream()) {
            archive.transferTo(input);
        }
        String output = new String(tar.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (tar.onExit().join().exitValue() != 0) {
            throw new IOException("failed to unpack Meridian into " + folder + ": " + output);
        }
    }
}

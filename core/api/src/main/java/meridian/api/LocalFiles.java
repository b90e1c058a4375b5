package meridian.api;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import meridian.command.ClusterConnection;
import meridian.command.Screen;

/**
 * The surroundings of an application file, in the command that sends it.
 *
 * @param file {@code -} for standard input. Relative paths start at its folder
 * @param uploads false if the command changes nothing
 * @param secrets returns the values to set, by name. A development node gets them from the environment
 */
public record LocalFiles(
        Path file,
        ClusterConnection cluster,
        Screen screen,
        boolean uploads,
        Function<String, Optional<String>> secrets) {
    public Path resolve(String path) {
        return file.resolveSibling(path).toAbsolutePath().normalize();
    }
}

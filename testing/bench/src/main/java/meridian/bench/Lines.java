package meridian.bench;

import java.util.Optional;
import java.util.stream.Stream;

/** Finds values in a program's output. */
public final class Lines {
    private Lines() {}

    /** The rest of the first line that begins with the prefix. */
    public static Optional<String> behind(String prefix, Stream<String> lines) {
        return lines.filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).strip())
                .findFirst();
    }
}

package meridian.store.rocks;

import java.nio.file.Path;

/** The file is not a snapshot, or is corrupt. */
public final class BrokenSnapshot extends RuntimeException {
    public BrokenSnapshot(Path file, String problem) {
        super("'" + file + "' is not a usable snapshot: " + problem + "; take another one");
    }
}

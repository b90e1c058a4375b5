package meridian.store.rocks;

import java.nio.file.Path;

/** A state file is corrupt. The node must not start from it; it can rejoin empty. */
public final class DamagedData extends RuntimeException {
    private final transient Path file;

    public DamagedData(Path file, String reason) {
        super(file + " is damaged: " + reason);
        this.file = file;
    }

    public Path file() {
        return file;
    }
}

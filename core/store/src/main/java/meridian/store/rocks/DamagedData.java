package meridian.store.rocks;

import java.nio.file.Path;

/** A state file is corrupt. The replica must not be used; it can be rebuilt from healthy ones. */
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

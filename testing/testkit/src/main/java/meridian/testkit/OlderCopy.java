package meridian.testkit;

import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import meridian.base.Disk;
import meridian.base.Machine;

/**
 * A copy of a folder, to which the folder can be reverted like a machine to a snapshot. A copy of a running but idle
 * process has the files that a crash would leave.
 */
public record OlderCopy(Path folder, Path copy) {
    private static final int ATTEMPTS_MAX = 10;

    /** Copies the folder, and replaces whatever is at the other path. It begins again if a file vanishes meanwhile. */
    public static OlderCopy take(Path folder, Path copy) {
        for (int attempt = 1; ; attempt++) {
            try {
                Machine.disk().delete(copy);
                Folders.copy(folder, copy);
                return new OlderCopy(folder, copy);
            } catch (UncheckedIOException e) {
                if (attempt == ATTEMPTS_MAX || !(e.getCause() instanceof NoSuchFileException)) {
                    throw e;
                }
            }
        }
    }

    /** Replaces the folder, which no process may be using, with the copy. */
    public void revert() {
        Machine.disk().delete(folder);
        Folders.copy(copy, folder);
    }

    /**
     * Reverts one file, or deletes it if it is newer than the copy. This cuts a log exactly between two records, so
     * that it still looks valid.
     */
    public void revert(Path file) {
        Disk disk = Machine.disk();
        Path older = copy.resolve(folder.relativize(file));
        if (disk.exists(older)) {
            disk.replace(file, disk.read(older));
        } else {
            disk.delete(file);
        }
    }
}

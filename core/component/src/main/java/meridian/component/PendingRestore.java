package meridian.component;

import java.nio.file.Path;
import meridian.base.Disk;

/**
 * Whether this node belongs to a restored cluster whose components do not have their data yet. Until they have, they serve no clients,
 * which would take the missing data for deleted.
 */
public final class PendingRestore {
    /** Relative to the data folder. It describes the backup. */
    public static final String FILE = "pending-restore.json";

    public static final String MESSAGE = "The cluster is being restored from a backup.";

    private final Disk disk;
    private final Path file;
    private volatile boolean pending;

    public PendingRestore(Disk disk, Path dataFolder) {
        this.disk = disk;
        this.file = dataFolder.resolve(FILE);
        this.pending = disk.exists(file);
    }

    public boolean isPending() {
        return pending;
    }

    public byte[] description() {
        return disk.read(file);
    }

    public void finish() {
        disk.delete(file);
        disk.forceFolder(file.resolveSibling(""));
        pending = false;
    }
}

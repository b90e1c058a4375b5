package meridian.component;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import meridian.base.Disk;
import org.jspecify.annotations.Nullable;

/**
 * Whether this node belongs to a restored cluster whose components do not have their data yet. Until they have, they serve no clients,
 * which would take the missing data for deleted. Once each item has been tried, only those that have failed remain pending.
 */
public final class PendingRestore {
    /** Relative to the data folder. It describes the backup. */
    public static final String FILE = "pending-restore.json";

    public static final String MESSAGE = "The cluster is being restored from a backup.";

    private final Disk disk;
    private final Path file;
    private volatile boolean pending;

    /** The titles of the items that have failed, such as {@code topic orders}; null until all have been tried. */
    private volatile @Nullable Set<String> failed;

    public PendingRestore(Disk disk, Path dataFolder) {
        this.disk = disk;
        this.file = dataFolder.resolve(FILE);
        this.pending = disk.exists(file);
    }

    public boolean isPending() {
        return pending;
    }

    /** Returns whether any item of a {@link BackupSource#kind} may be missing. */
    public boolean isPending(String kind) {
        Set<String> titles = failed;
        return pending && (titles == null || titles.stream().anyMatch(title -> title.startsWith(kind + " ")));
    }

    public boolean isPending(String kind, String name) {
        Set<String> titles = failed;
        return pending && (titles == null || titles.contains(kind + " " + name));
    }

    /** Lets clients use all items but these. */
    public void limitTo(Collection<String> titles) {
        failed = Set.copyOf(titles);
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

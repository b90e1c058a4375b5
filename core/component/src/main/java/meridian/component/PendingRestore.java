package meridian.component;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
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
        return missing(kind).isAny();
    }

    public boolean isPending(String kind, String name) {
        return missing(kind).includes(name);
    }

    /** The items of one kind that are not restored yet. */
    public record Missing(boolean all, Set<String> names) {
        public static final Missing NONE = new Missing(false, Set.of());

        public boolean isAny() {
            return all || !names.isEmpty();
        }

        public boolean includes(String name) {
            return all || names.contains(name);
        }
    }

    Missing missing(String kind) {
        Set<String> titles = failed;
        if (!pending) {
            return Missing.NONE;
        }
        if (titles == null) {
            return new Missing(true, Set.of());
        }
        return new Missing(
                false,
                titles.stream()
                        .filter(title -> title.startsWith(kind + " "))
                        .map(title -> title.substring(kind.length() + 1))
                        .collect(Collectors.toSet()));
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

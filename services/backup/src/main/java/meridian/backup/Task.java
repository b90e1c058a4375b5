package meridian.backup;

import org.jspecify.annotations.Nullable;

/**
 * A backup or a restore. A cluster runs one at a time, so nothing is pruned that another task uses.
 *
 * @param id for a backup also its name
 * @param item null unless one item is restored
 * @param error of a running task: why its last attempt failed
 */
public record Task(
        String id, Kind kind, String node, BackupApi.@Nullable RestoreItem item, boolean running, String error) {
    public enum Kind {
        BACKUP,
        FULL_BACKUP,
        RESTORE_ITEM,
        RESTORE_CLUSTER;

        public boolean isBackup() {
            return this == BACKUP || this == FULL_BACKUP;
        }
    }

    Task with(boolean stillRunning, String newError) {
        return new Task(id, kind, node, item, stillRunning, newError);
    }
}

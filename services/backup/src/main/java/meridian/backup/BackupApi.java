package meridian.backup;

import java.util.List;
import meridian.backup.repository.Manifest;
import meridian.command.ApiCall;
import org.jspecify.annotations.Nullable;

/** The operations of the commands and the console. All require root. */
public final class BackupApi {
    /** The request says whether the backup is a full one. Returns the id of its task. */
    public static final ApiCall<Boolean, String> START = new ApiCall<>("backup", "start", Boolean.class, String.class);

    public static final ApiCall<RestoreItem, String> RESTORE =
            new ApiCall<>("backup", "restore", RestoreItem.class, String.class);
    public static final ApiCall<Boolean, Boolean> CANCEL =
            new ApiCall<>("backup", "cancel", Boolean.class, Boolean.class);
    public static final ApiCall<Boolean, Status> STATUS =
            new ApiCall<>("backup", "status", Boolean.class, Status.class);

    private BackupApi() {}

    /** @param backup empty for the newest complete one */
    public record RestoreItem(String backup, String kind, String name, String as) {}

    /**
     * @param task the running or the last one
     * @param lastGood the newest complete backup of any node
     */
    public record Status(
            @Nullable Task task,
            Progress progress,
            @Nullable Summary lastGood) {}

    /** @param totalBytes an estimate; 0 if there is none */
    public record Progress(String item, long bytes, long totalBytes) {
        static final Progress NONE = new Progress("", 0, 0);
    }

    /**
     * @param items all that it lists
     * @param notIncluded those without data
     * @param failed those without data that should have been included
     * @param largest the largest items
     */
    public record Summary(
            String name,
            String location,
            long startedMillis,
            long finishedMillis,
            long bytes,
            long uploadedBytes,
            boolean encrypted,
            int items,
            int notIncluded,
            long failed,
            List<Manifest.Item> largest) {}
}

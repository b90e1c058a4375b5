package meridian.backup;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import meridian.backup.repository.Manifest;
import meridian.command.ApiCall;
import meridian.component.BackupSource;
import org.jspecify.annotations.Nullable;

/** The operations of the commands and the console. All require root. */
public final class BackupApi {
    public static final ApiCall<Start, String> START = new ApiCall<>(
            "POST backups/start", "Begins a backup, and returns the id of its task.", Start.class, String.class);

    public static final ApiCall<RestoreItem, String> RESTORE = new ApiCall<>(
            "POST backups/restore-item",
            "Begins to restore one item into the running cluster, and returns the id of its task.",
            RestoreItem.class,
            String.class);

    public static final ApiCall<ApiCall.None, Boolean> CANCEL = ApiCall.of(
            "POST backups/cancel",
            "Stops the running backup or restore. What a restore has written stays.",
            Boolean.class);

    public static final ApiCall<ApiCall.None, Status> STATUS = ApiCall.of(
            "GET backups/status",
            "Shows the last good backup, and the progress or error of a backup or restore.",
            Status.class);

    private BackupApi() {}

    public record Start(
            @JsonPropertyDescription("Upload everything again.")
            boolean full) {}

    /** @param backup empty for the newest complete one */
    public record RestoreItem(String backup, String kind, String name, String as) {}

    /**
     * @param task the running or the last one
     * @param lastGood the newest complete backup of any node
     * @param trials of the items that are restored on a schedule
     */
    public record Status(
            @Nullable Task task,
            Progress progress,
            @Nullable Summary lastGood,
            @Nullable List<BackupSource.Trial> trials) {}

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

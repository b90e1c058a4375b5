package meridian.backup;

import java.time.Duration;
import java.util.Optional;
import meridian.s3.StorageLocation;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code backup}. */
public record BackupConfig(Optional<StorageLocation> to, Duration every, int keep) {
    static BackupConfig read(Fields fields) {
        return new BackupConfig(
                fields.optionalGroup(
                        "to",
                        StorageLocation::read,
                        "Backup destination, exclusive to this cluster. If unset, backups are disabled."),
                fields.value(
                        "every",
                        Kinds.PERIOD_OR_NONE,
                        "6h",
                        "A backup starts when the newest one reaches this age. 0s: only by `meridian backup now`."),
                fields.value(
                        "keep",
                        Kinds.COUNT,
                        "28",
                        "Number of backups to keep. Older ones are deleted after a new one has passed its test restore."));
    }
}

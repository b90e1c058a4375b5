package meridian.backup;

import java.time.Duration;
import java.util.Optional;
import meridian.s3.StorageLocation;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code backup}. */
public record BackupConfig(
        Optional<StorageLocation> to, Duration every, int keep, Duration fullEvery, Duration verifyEvery, long rate) {
    StorageLocation requireDestination() {
        return to.orElseThrow(() -> new Refusal("This node has no backup.to in its configuration."));
    }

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
                        Kinds.COUNT_OR_NONE,
                        "28",
                        "Number of complete backups to keep. 0 deletes nothing, for a destination that does not allow it."),
                fields.value(
                        "full-every",
                        Kinds.PERIOD,
                        "720h",
                        "After this time a backup uploads everything again, so that none depends on older files."),
                fields.value(
                        "verify-every",
                        Kinds.PERIOD_OR_NONE,
                        "168h",
                        "How often the leader reads the whole newest backup, as `meridian backup verify` does. 0s: never."),
                fields.value(
                        "rate",
                        Kinds.BYTES_OR_NONE,
                        "64MiB",
                        "Bytes per second that a backup reads from each node; 0 for no limit."));
    }
}

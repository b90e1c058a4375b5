package meridian.backup;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.backup.repository.Manifest;
import meridian.backup.repository.Repository;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.s3.StorageLocation;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code backup}. */
public record BackupConfig(
        Optional<StorageLocation> to,
        Map<String, StorageLocation> regions,
        Duration every,
        int keep,
        Duration fullEvery,
        Duration verifyEvery,
        long rate) {
    StorageLocation requireDestination() {
        return to.orElseThrow(() -> new Refusal(REFUSED, "This node has no backup.to in its configuration."));
    }

    /** Opens a region's destination. A folder is not created, since it would then be on this node's disk and not in that region. */
    Repository inRegion(String region, Encryption encryption, Disk disk) {
        StorageLocation location = Optional.ofNullable(regions.get(region))
                .orElseThrow(() ->
                        new Refusal(REFUSED, "This node has no backup.regions." + region + " in its configuration."));
        Refusal.unless(
                !location.url().startsWith("/") || disk.exists(Path.of(location.url())),
                REFUSED,
                "The folder of backup.regions." + region + " does not exist: mount it on all nodes.");
        return new Repository(location.open(disk), encryption);
    }

    /** Returns the destination that has the records of an item in the main one's manifest. */
    Repository holding(Manifest.Item item, Repository main, Disk disk) {
        Manifest.Elsewhere elsewhere = item.elsewhere();
        return elsewhere == null ? main : inRegion(elsewhere.region(), main.encryption(), disk);
    }

    static BackupConfig read(Fields fields) {
        return new BackupConfig(
                fields.optionalGroup(
                        "to",
                        StorageLocation::read,
                        "Backup destination, exclusive to this cluster. If unset, backups are disabled."),
                fields.named(
                        "regions",
                        StorageLocation::read,
                        "Further destinations, by the region that they are in. A resource with a residency is backed up to the first one that it allows. The same on all nodes."),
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

package meridian.backup;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import meridian.backup.repository.Backup;
import meridian.backup.repository.BackupWriter;
import meridian.backup.repository.Manifest;
import meridian.backup.repository.Repository;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.command.Failure;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.server.encryption.Keyring;
import meridian.spaces.SpaceBackup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes one backup of the cluster on this node. */
record BackupRun(
        NodeContext node, BackupState state, BackupConfig config, Task task, Meter meter, PartUploads uploads) {
    private static final Logger LOG = LoggerFactory.getLogger(BackupRun.class);
    private static final int ITEMS_SUMMARIZED = 100;

    /** @param kinds those that any node has */
    void run(Repository repository, Set<String> kinds) throws InterruptedException, ExecutionException {
        Disk disk = node.environment().disk();
        Optional<Keyring> keyring = node.settings().encryption().map(keys -> keys.readKeyring(disk));
        keyring.ifPresent(found -> {
            Refusal.unless(
                    found.dataKeyId().equals(node.encryption().keyId()),
                    REFUSED,
                    "encryption.keyring was replaced by that of another data key.");
            repository.add(found);
        });
        Map<String, Repository> regions = regions(keyring);
        meter.expect(state.lastGood.get().map(BackupApi.Summary::bytes).orElse(0L));
        // The node may have stopped just after it committed this backup.
        Optional<Backup> committed = repository.all().stream()
                .filter(each -> each.name().equals(task.id()))
                .findFirst();
        Backup backup = committed.isPresent() ? committed.get() : write(repository, regions, kinds, disk);
        Manifest manifest = repository.manifest(backup);
        state.fenced(task, txn -> {
            if (backup.isComplete()) {
                state.lastGood.put(txn, summarize(backup, manifest));
            }
        });
        LOG.info(
                "Created backup {}: {}, of which {} were uploaded",
                backup.name(),
                Formats.bytes(manifest.bytes()),
                Formats.bytes(manifest.uploadedBytes()));
        if (config.keep() > 0) {
            // The master key may have been rotated meanwhile.
            Optional<Keyring> current = node.settings().encryption().map(keys -> keys.readKeyring(disk));
            prune(repository, backup, current);
            regions.values().forEach(each -> prune(each, backup, current));
        }
        Refusal.unless(
                backup.isComplete(),
                REFUSED,
                "Backup " + backup.name() + " is partial. " + String.join(" ", manifest.errors()));
    }

    /** Returns the regions' destinations that work. One that is down must not stop the backups of the other regions. */
    private Map<String, Repository> regions(Optional<Keyring> keyring) {
        Map<String, Repository> usable = new LinkedHashMap<>();
        for (String region : config.regions().keySet()) {
            try {
                Repository repository = config.inRegion(
                        region, node.encryption(), node.environment().disk());
                // The prefix refuses a location that is also the main destination, or that of another region.
                repository.claim(Bytes.utf8(region + "/").concat(state.lineage()));
                keyring.ifPresent(repository::add);
                usable.put(region, repository);
            } catch (Refusal | Failure | UncheckedIOException e) {
                LOG.warn("Failed to open backup.regions.{}: {}", region, e.getMessage());
            }
        }
        return usable;
    }

    /** Packs from before the last change of a residency are not reused, so that they are deleted with the old backups. */
    private Duration reusableAge() {
        long sinceMove = node.environment().clock().unixMillis()
                - node.residencies().table().lastMove();
        return Duration.ofMillis(
                task.kind() == Task.Kind.FULL_BACKUP
                        ? 0
                        : Math.min(config.fullEvery().toMillis(), sinceMove));
    }

    private Backup write(Repository repository, Map<String, Repository> regions, Set<String> kinds, Disk disk)
            throws InterruptedException, ExecutionException {
        Path scratch = node.folder().resolve("backup/scratch");
        disk.delete(scratch);
        disk.createPrivateFolder(scratch);
        repository.announce(task.id());
        try (BackupWriter writer = new BackupWriter(
                        repository, scratch.resolve("index"), node.environment(), meter, uploads.of(task, repository));
                RegionalBackups regional = new RegionalBackups(node.residencies(), writer)) {
            node.residencies().catchUp();
            writer.reuseExisting(reusableAge());
            regions.forEach((region, each) -> {
                BackupWriter own = new BackupWriter(
                        each, scratch.resolve("index-" + region), node.environment(), meter, (_, _) -> {
                            throw new IllegalStateException("only the main destination gets uploads from other nodes");
                        });
                regional.add(region, own);
                own.reuseExisting(reusableAge());
            });
            Set<String> elsewhere = new TreeSet<>(kinds);
            for (BackupSource source : node.report().backupSources()) {
                elsewhere.remove(source.kind());
                if (source.kind().equals(SpaceBackup.KIND)) {
                    writer.add(source);
                } else {
                    writer.tryAdd(source);
                }
            }
            elsewhere.forEach(kind -> writer.addError(kind, "Its component runs only on other nodes."));
            Manifest manifest = writer.finish();
            state.fenced(task, _ -> {});
            regional.commit(task.id(), manifest);
            return writer.commit(task.id(), manifest);
        } finally {
            disk.delete(scratch);
        }
    }

    private void prune(Repository repository, Backup backup, Optional<Keyring> keyring) {
        meter.begin("deleting old backups");
        try {
            keyring.ifPresent(repository::add);
            keyring.ifPresent(repository::retainOnly);
            repository.prune(backup, config.keep());
        } catch (Failure | UncheckedIOException e) {
            throw new Refusal(
                    REFUSED,
                    "Created backup " + backup.name()
                            + ", but failed to delete old ones (backup.keep: 0 turns that off). " + e.getMessage(),
                    e);
        }
    }

    private BackupApi.Summary summarize(Backup backup, Manifest manifest) {
        return new BackupApi.Summary(
                backup.name(),
                config.to().orElseThrow().url(),
                backup.time().toEpochMilli(),
                manifest.finishedMillis(),
                manifest.bytes(),
                manifest.uploadedBytes(),
                node.encryption().isEnabled(),
                manifest.items().size(),
                manifest.items().size() - manifest.included().size(),
                manifest.items().stream().filter(Manifest.Item::failed).count(),
                manifest.items().stream()
                        .sorted(Comparator.comparingLong(Manifest.Item::bytes).reversed())
                        .limit(ITEMS_SUMMARIZED)
                        .toList());
    }
}

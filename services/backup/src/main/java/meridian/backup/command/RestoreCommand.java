package meridian.backup.command;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.backup.RestoreSource;
import meridian.backup.ShardRestore;
import meridian.backup.repository.Backup;
import meridian.backup.repository.Manifest;
import meridian.backup.repository.Repository;
import meridian.base.Encryption;
import meridian.base.Formats;
import meridian.command.RestoreTarget;
import meridian.component.PendingRestore;
import meridian.server.Refusal;
import meridian.server.encryption.EncryptionConfig;
import meridian.server.encryption.MasterKeys;
import meridian.spaces.SpaceBackup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Restores a new cluster from a backup.",
        footer = {
            "",
            "For several machines restore the same backup on each, with --name, before any node is started. This restores the",
            "spaces that all nodes have. When they start, the nodes fetch their shards and all other data from the same location.",
            "",
            "Examples:",
            "  meridian backup restore https://s3.example.org/backups/prod --data /tmp/restored --base-port 5000",
            "  meridian backup restore /mnt/backups --name 20270105T060000.000Z-n1 --config /etc/meridian/meridian.yaml"
        })
final class RestoreCommand extends LocationCommand {
    @Mixin
    private Selection selection = new Selection();

    @Option(
            names = "--skip-verify",
            description = "Does not read the whole backup first. Damage is then found while it is restored.")
    private boolean skipVerify;

    @Option(
            names = "--decrypt",
            description = "Allows restoring an encrypted backup into a cluster without encryption.")
    private boolean decrypt;

    @Option(
            names = "--encrypt",
            description =
                    "Allows restoring a backup without encryption into an encrypted cluster. Nothing shows who wrote it.")
    private boolean encrypt;

    @Mixin
    private final RestoreTarget target = context.restoreTarget();

    @Override
    void run(Repository locked) {
        Backup backup = locked.find(selection.name);
        Refusal.unless(
                !selection.name.isEmpty() || !target.isPartOfCluster(),
                REFUSED,
                "All machines have to restore the same backup. The newest here is: --name " + backup.name());
        screen.remark("Restoring " + backup.name());
        Path scratch = target.scratch();
        try {
            disk.delete(scratch);
            disk.createPrivateFolder(scratch);
            Map<String, byte[]> files = unpack(locked, backup, scratch);
            Path snapshot = scratch.resolve(SpaceBackup.DEFAULT);
            target.restore(
                    snapshot,
                    disk.list(scratch).stream()
                            .filter(file -> !file.equals(snapshot))
                            .toList(),
                    files);
        } finally {
            disk.delete(scratch);
        }
    }

    /** Unpacks the spaces that all nodes have. Returns the files that make the nodes restore the other items, if there are any. */
    private Map<String, byte[]> unpack(Repository locked, Backup backup, Path scratch) {
        Optional<EncryptionConfig> configured = target.keys()
                .map(keys -> new EncryptionConfig(new MasterKeys(keys.file(), keys.command()), keys.keyring()));
        MasterKeys keys = encrypt && !locked.isEncrypted()
                ? new MasterKeys(Optional.empty(), Optional.empty())
                : configured
                        .map(EncryptionConfig::masterKeys)
                        .filter(_ -> !selection.keys().isSet())
                        .orElse(selection.keys());
        Repository repository = locked.unlock(keys, disk);
        Refusal.unless(
                decrypt || configured.isPresent() || !repository.encryption().isEnabled(),
                REFUSED,
                "The backup is encrypted, but the new cluster would not be: pass a --config with the section encryption, or --decrypt.");
        Manifest manifest = repository.manifest(backup);
        reportGaps(manifest);
        List<Manifest.Item> others = manifest.stored().stream()
                .filter(item -> !item.kind().equals(SpaceBackup.KIND))
                .toList();
        verify(repository, skipVerify ? List.of() : others);
        Encryption encryption = configured.map(config -> unlock(config, locked)).orElse(Encryption.NONE);
        List<Manifest.Item> sharded = new ArrayList<>();
        for (Manifest.Item item : manifest.stored()) {
            if (item.kind().equals(SpaceBackup.KIND)
                    && !SpaceBackup.unpack(
                            sections -> repository.records(item, sections, _ -> {}),
                            scratch,
                            repository.encryption(),
                            encryption,
                            disk)) {
                sharded.add(item);
            }
        }
        verify(repository, skipVerify ? List.of() : sharded);
        List<String> regions = manifest.included().stream()
                .flatMap(item -> Stream.ofNullable(item.elsewhere()))
                .map(Manifest.Elsewhere::region)
                .distinct()
                .toList();
        if (!regions.isEmpty()) {
            screen.remark("The items with a residency are restored from the nodes' backup.regions: "
                    + Formats.list(regions) + ".");
        }
        if (others.isEmpty() && sharded.isEmpty() && regions.isEmpty()) {
            return Map.of();
        }
        screen.remark("When the nodes start they fetch " + Formats.count(others.size() + sharded.size(), "more item")
                + " from " + location().url() + ", which they must be able to read.");
        byte[] source = RestoreSource.JSON.encode().apply(RestoreSource.of(backup, location(), keys));
        return sharded.isEmpty() && regions.isEmpty()
                ? Map.of(PendingRestore.FILE, source)
                : Map.of(PendingRestore.FILE, source, ShardRestore.FILE, source);
    }

    /** A machine without a keyring takes that of the backup. */
    private Encryption unlock(EncryptionConfig config, Repository locked) {
        if (!disk.exists(config.keyring())) {
            locked.keyring(config.masterKeys(), disk)
                    .ifPresent(keyring -> disk.replace(
                            config.keyring(),
                            keyring.rotate(config.masterKeys(), disk).encode()));
        }
        return config.unlock(disk);
    }
}

package meridian.cli;

import java.nio.file.Path;
import java.util.List;
import meridian.cli.join.RecoveryFile;
import meridian.cli.local.Installation;
import meridian.command.ApiFailure;
import meridian.command.BaseCommand;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.RemoteCommand;
import meridian.component.Component;
import meridian.node.pki.PkiApi;
import meridian.server.Refusal;
import meridian.server.encryption.EncryptionConfig;
import meridian.server.encryption.Keyring;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the keyring that a configuration file names. */
abstract class EncryptionCommand extends BaseCommand implements Runnable {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            required = true,
            description = "A configuration file with the section encryption.")
    private Path file = Path.of("");

    private final List<Component<?>> components = Installation.of(context).components();

    @Override
    public void run() {
        run(ConfigFile.read(file.toAbsolutePath(), components, disk)
                .config()
                .encryption()
                .orElseThrow(() -> new Failure(file + " has no section encryption.")));
    }

    abstract void run(EncryptionConfig config);

    @Command(
            description = "Creates the keyring of a new cluster: a data key, encrypted with the master key.",
            footer = {
                "",
                "Run it once, and copy the keyring to all other machines.",
                "",
                "Examples:",
                "  meridian encryption init --config /etc/meridian/meridian.yaml"
            })
    static final class Init extends EncryptionCommand {
        @Override
        void run(EncryptionConfig config) {
            if (disk.exists(config.keyring())) {
                throw new Failure(config.keyring() + " already exists, and data may depend on it.");
            }
            Keyring keyring = Keyring.generate(config.masterKeys(), disk);
            disk.replace(config.keyring(), keyring.encode());
            screen.print("Created " + config.keyring() + " with data key " + keyring.dataKeyId() + ".");
        }
    }

    @Command(
            description = "Encrypts the keyring with a new master key. No data is rewritten, and no node restarts.",
            footer = {
                "",
                "First put the new key on a line before the old one. Run this on each machine, and take a backup. Then remove the",
                "old key.",
                "",
                "Examples:",
                "  meridian encryption rotate --config /etc/meridian/meridian.yaml"
            })
    static final class Rotate extends EncryptionCommand {
        @Override
        void run(EncryptionConfig config) {
            Keyring before = config.readKeyring(disk);
            Keyring after = before.rotate(config.masterKeys(), disk);
            if (after.masterKeyId().equals(before.masterKeyId())) {
                throw new Failure("The keyring already uses the first key in " + config.masterKeys()
                        + ": put a new one before it.");
            }
            disk.replace(config.keyring(), after.encode());
            screen.print("Rotated " + config.keyring() + " from master key " + before.masterKeyId() + " to "
                    + after.masterKeyId() + ".");
        }
    }

    @Command(
            description = "Gives all nodes a new master key, and writes it to a new recovery file.",
            footer = {
                "",
                "It is for nodes that can write their key file, as those from `meridian init`. If the file exists, its key is used.",
                "",
                "Examples:",
                "  meridian encryption rotate-all meridian-recovery-2.txt"
            })
    static final class RotateAll extends RemoteCommand {
        @Parameters(paramLabel = "FILE", description = "The new recovery file.")
        private Path file = Path.of("");

        @Override
        protected void run(ClusterConnection cluster) {
            // The key is on the disk before any node uses it.
            boolean isNew = !disk.exists(file);
            if (isNew) {
                RecoveryFile.create(file.toAbsolutePath(), "# Root's password is not in this file.\n", disk);
            }
            String id;
            try {
                id = PkiApi.ROTATE_MASTER_KEY.send(cluster, new PkiApi.Secret(RecoveryFile.keyIn(file, disk)));
            } catch (ApiFailure e) {
                // After any other failure, some nodes may have the key.
                if (isNew && (e.is(Refusal.Code.UNAUTHENTICATED) || e.is(Refusal.Code.PERMISSION_DENIED))) {
                    disk.delete(file);
                }
                throw e;
            }
            if (!isNew) {
                screen.print(file + " exists, so no new key was created.");
            }
            screen.print("All nodes use the master key " + id + ". Move " + file + " to a safe place.");
            screen.print(
                    "It opens all backups. The old key opens those of a location until that gets its next backup.");
        }
    }
}

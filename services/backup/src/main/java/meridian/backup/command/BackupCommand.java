package meridian.backup.command;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.backup.BackupRepository;
import meridian.backup.BackupRepository.Backup;
import meridian.base.Disk;
import meridian.command.ClusterConnection;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.command.RestoreTarget;
import meridian.command.Screen;
import meridian.s3.RemoteStorage;
import meridian.s3.SigV4;
import meridian.s3.StorageLocation;
import meridian.spaces.SpaceBackup;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that read backups directly from their storage, without a cluster. */
public abstract class BackupCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "LOCATION", description = "A folder, or https://HOST/BUCKET/PREFIX.")
    private String url = "";

    @Option(names = "--s3-region", paramLabel = "NAME", description = "The bucket's region (default: us-east-1).")
    private String region = SigV4.ANY_REGION;

    @Option(
            names = "--credentials",
            paramLabel = "FILE",
            description = "A file that sets AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (default: the environment).")
    private @Nullable Path credentials;

    @Option(names = "--cacert", paramLabel = "FILE", description = "PEM file with the trusted CA certificates.")
    private @Nullable Path authorities;

    final Screen screen;
    final Disk disk;

    private BackupCommand(Screen screen, Disk disk) {
        this.screen = screen;
        this.disk = disk;
    }

    public static CommandEntry group(CommandContext context) {
        return CommandEntry.group(
                "backup",
                "Creates, lists and restores backups.",
                () -> List.of(
                        CommandEntry.of("now", () -> new Now(context.remote(), context.screen())),
                        CommandEntry.of("list", () -> new ListBackups(context.screen(), context.disk())),
                        CommandEntry.of(
                                "restore",
                                () -> new Restore(context.restoreTarget(), context.screen(), context.disk()))));
    }

    @Override
    public final Integer call() {
        BackupRepository repository = new BackupRepository(storage(), disk);
        List<Backup> backups = repository.complete();
        if (backups.isEmpty()) {
            throw new Failure("There is no backup in " + url + ".");
        }
        run(repository, backups);
        return ExitCode.OK;
    }

    private RemoteStorage storage() {
        try {
            return new StorageLocation(
                            url.contains("://")
                                    ? url
                                    : Path.of(url).toAbsolutePath().toString(),
                            region,
                            Optional.ofNullable(credentials),
                            Optional.ofNullable(authorities))
                    .open(disk);
        } catch (IllegalArgumentException e) {
            throw new Failure(url + ": " + e.getMessage(), e);
        }
    }

    abstract void run(BackupRepository repository, List<Backup> backups);

    @Command(
            name = "list",
            description = "Lists the backups that have passed their test restore, oldest first.",
            footer = {"", "Examples:", "  meridian backup list /var/backups/meridian"})
    static final class ListBackups extends BackupCommand {
        ListBackups(Screen screen, Disk disk) {
            super(screen, disk);
        }

        @Override
        void run(BackupRepository repository, List<Backup> backups) {
            backups.forEach(each -> screen.print(each.name()));
        }
    }

    @Command(
            name = "restore",
            description = "Restores the data folders of a new cluster from a backup.",
            footer = {
                "",
                "For several machines restore the same backup on each, before any node is started.",
                "",
                "Examples:",
                "  meridian backup restore https://s3.example.org/backups/prod --data /tmp/restored --base-port 5000",
                "  meridian backup restore /mnt/backups --name 20270105T060000.000Z-n1 --config /etc/meridian/meridian.yaml"
            })
    static final class Restore extends BackupCommand {
        @Option(
                names = "--name",
                paramLabel = "NAME",
                description =
                        "The backup to restore (default: the newest). Required for a cluster on several machines.")
        private @Nullable String name;

        @Mixin
        private final RestoreTarget target;

        Restore(RestoreTarget target, Screen screen, Disk disk) {
            super(screen, disk);
            this.target = target;
        }

        @Override
        void run(BackupRepository repository, List<Backup> backups) {
            if (name == null && target.isPartOfCluster()) {
                throw new Failure("All machines have to restore the same backup. The newest here is: --name "
                        + backups.getLast().name());
            }
            Backup backup = backups.reversed().stream()
                    .filter(each -> name == null || each.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new Failure("There is no backup " + name + "."));
            screen.remark("Restoring " + backup.name());
            Path scratch = target.scratch();
            try {
                disk.createFolders(scratch);
                disk.hide(scratch);
                Path snapshot = scratch.resolve(SpaceBackup.DEFAULT);
                target.restore(
                        snapshot,
                        repository.fetch(backup, scratch).stream()
                                .filter(file -> !file.equals(snapshot))
                                .toList());
            } finally {
                disk.delete(scratch);
            }
        }
    }

    @Command(
            name = "now",
            description =
                    "Creates a backup at a node's backup.to, and prints its name once it has passed its test restore.",
            footer = {"", "Examples:", "  meridian backup now"})
    static final class Now implements Callable<Integer> {
        @Mixin
        private final Remote remote;

        private final Screen screen;

        Now(Remote remote, Screen screen) {
            this.remote = remote;
            this.screen = screen;
        }

        @Override
        public Integer call() {
            screen.print(remote.with(ClusterConnection::backUp).path("name").asText());
            return ExitCode.OK;
        }
    }
}

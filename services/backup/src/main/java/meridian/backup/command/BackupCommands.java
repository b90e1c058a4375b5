package meridian.backup.command;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import meridian.backup.BackupApi;
import meridian.backup.Task;
import meridian.base.Formats;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.ProgressBar;
import meridian.command.RemoteCommand;
import meridian.command.Screen;
import meridian.command.Waiting;
import meridian.component.BackupSource;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that act on a running cluster. */
public abstract class BackupCommands extends RemoteCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Mixin
    final Waiting waiting = new Waiting();

    public static CommandEntry group() {
        return CommandEntry.group(
                "backup",
                "Creates, inspects and restores backups.",
                () -> List.of(
                        CommandEntry.of("now", () -> new Now()),
                        ApiCommand.read("status", BackupApi.STATUS, "backup status", BackupCommands::print),
                        ApiCommand.change("cancel", BackupApi.CANCEL, "backup cancel", _ -> "Canceled the task."),
                        CommandEntry.of("list", () -> new LocationCommand.ListBackups()),
                        CommandEntry.of("show", () -> new LocationCommand.Show()),
                        CommandEntry.of("verify", () -> new LocationCommand.Verify()),
                        CommandEntry.of("restore", () -> new RestoreCommand()),
                        CommandEntry.of("restore-item", () -> new RestoreItem())));
    }

    /** Shows the task's progress, and throws if it fails. */
    final BackupApi.Status await(ClusterConnection cluster, String id) {
        try (ProgressBar bar = screen.progressBar()) {
            while (!Thread.currentThread().isInterrupted()) {
                BackupApi.Status status = Waiting.poll(() -> BackupApi.STATUS.send(cluster), screen);
                Task task = Optional.ofNullable(status.task())
                        .filter(found -> found.id().equals(id))
                        .orElseThrow(() -> new Failure("Another task has begun: see meridian backup status."));
                if (!task.running()) {
                    bar.erase();
                    Refusal.unless(task.error().isEmpty(), REFUSED, task.error());
                    return status;
                }
                BackupApi.Progress progress = status.progress();
                bar.show(
                        Math.min(progress.bytes(), progress.totalBytes()),
                        progress.totalBytes() + 1,
                        describe(progress));
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
        throw new Failure("The task continues: see meridian backup status.");
    }

    private static String describe(BackupApi.Progress progress) {
        return Formats.bytes(progress.bytes())
                + (progress.totalBytes() > progress.bytes() ? " of about " + Formats.bytes(progress.totalBytes()) : "")
                + (progress.item().isEmpty() ? "" : ", " + progress.item());
    }

    private static String describe(BackupApi.Summary backup) {
        return "%s with %s in %s; uploaded %s%s"
                .formatted(
                        Formats.count(backup.items() - backup.notIncluded(), "item"),
                        Formats.bytes(backup.bytes()),
                        Formats.duration(backup.finishedMillis() - backup.startedMillis()),
                        Formats.bytes(backup.uploadedBytes()),
                        backup.notIncluded() == 0
                                ? ""
                                : "; " + backup.notIncluded() + " NOT INCLUDED: see meridian backup show");
    }

    @Command(
            description = "Creates a backup at a node's backup.to, and prints its name.",
            footer = {"", "Examples:", "  meridian backup now"})
    static final class Now extends BackupCommands {
        @Option(names = "--full", description = "Uploads everything again, as after damage to earlier backups.")
        private boolean full;

        @Override
        protected void run(ClusterConnection cluster) {
            String task = BackupApi.START.send(cluster, new BackupApi.Start(full));
            if (waiting.isSkipped()) {
                return;
            }
            BackupApi.Summary created =
                    Objects.requireNonNull(await(cluster, task).lastGood());
            screen.remark("Backed up " + describe(created) + ".");
            screen.print(created.name());
        }
    }

    /** Prints the last good backup, and the last task. */
    private static void print(BackupApi.Status status, Screen screen) {
        BackupApi.Summary last = status.lastGood();
        screen.print(
                last == null
                        ? "This cluster has no good backup."
                        : "Last good backup: " + last.name() + " (" + describe(last) + ")");
        Optional.ofNullable(status.task()).ifPresent(task -> {
            String what = (task.kind().isBackup() ? "backup" : "restore") + " on " + task.node();
            screen.print(
                    task.running()
                            ? "Running a " + what + ": " + describe(status.progress())
                            : "The last task, a " + what + (task.error().isEmpty() ? ", succeeded." : ", failed."));
            if (!task.error().isEmpty()) {
                screen.print("Error: " + task.error());
            }
        });
        for (BackupSource.Trial trial : Objects.requireNonNullElse(status.trials(), List.<BackupSource.Trial>of())) {
            String worked = trial.succeededMillis() == 0
                    ? "none has worked yet"
                    : "the last that worked was at " + Instant.ofEpochSecond(trial.succeededMillis() / 1000);
            screen.print("Trial restores of " + trial.kind() + " " + trial.name() + ": "
                    + (trial.failing() ? "FAILING; " : "") + worked + ".");
        }
    }

    @Command(
            description = "Restores one item from a node's backup.to into the running cluster.",
            footer = {"", "Examples:", "  meridian backup restore-item topic orders --as orders-yesterday"})
    static final class RestoreItem extends BackupCommands {
        @Parameters(
                index = "0",
                paramLabel = "KIND",
                description = "As in `backup show`, such as space, topic, bucket, database or volume.")
        private String kind = "";

        @Parameters(index = "1", paramLabel = "ITEM", description = "Its name in the backup.")
        private String item = "";

        @Option(
                names = "--as",
                paramLabel = "NAME",
                description = "The new name, which must not be in use (default: the same).")
        private @Nullable String as;

        @Option(names = "--name", paramLabel = "NAME", description = LocationCommand.WHICH)
        private String backup = "";

        @Override
        protected void run(ClusterConnection cluster) {
            String name = Objects.requireNonNullElse(as, item);
            String task = BackupApi.RESTORE.send(cluster, new BackupApi.RestoreItem(backup, kind, item, name));
            if (!waiting.isSkipped()) {
                await(cluster, task);
                screen.print("Restored " + kind + " \"" + name + "\".");
            }
        }
    }
}

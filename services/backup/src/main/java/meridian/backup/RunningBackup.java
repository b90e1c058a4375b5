package meridian.backup;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.Denials;
import meridian.api.Endpoints;
import meridian.backup.repository.Repository;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.Reloadable;
import meridian.server.Refusal;
import meridian.server.encryption.Keyring;
import org.jspecify.annotations.Nullable;

/** Backups on one node: their operations, status and metrics. The status needs no login, so it names no item. */
final class RunningBackup implements Reloadable<BackupConfig> {
    private final NodeContext node;
    private final BackupState state;
    private final TaskRunner runner;
    private final BackupSchedule schedule;

    private volatile BackupConfig config;

    private record Details(long lastGoodMillis, String note) {}

    RunningBackup(BackupConfig initial, NodeContext node) {
        this.config = initial;
        this.node = node;
        this.state = new BackupState(node);
        this.runner = new TaskRunner(node, state, () -> config);
        this.schedule = new BackupSchedule(node, state, runner, () -> config);
        Endpoints api = node.api().forRoot();
        api.audited(
                BackupApi.START, (_, start) -> begin(start.full() ? Task.Kind.FULL_BACKUP : Task.Kind.BACKUP, null));
        api.audited(BackupApi.RESTORE, (request, item) -> {
            // It can create the system bucket, whose objects workers and databases execute.
            request.require(
                    item.kind() + " " + item.name() + " as " + item.as(), Denials.ofOwner(request.user(), "a restore"));
            return begin(Task.Kind.RESTORE_ITEM, item);
        });
        api.audited(BackupApi.CANCEL, (_, _) -> cancel());
        api.local(BackupApi.STATUS, (_, _) -> report());
        node.metrics()
                .observe(() -> this)
                .gauge(
                        "meridian.backup.last.success.timestamp.seconds",
                        "Start time of the newest complete backup; 0 if there is none",
                        each -> each.lastGood().getEpochSecond())
                .gauge(
                        "meridian.backup.interval.seconds",
                        "Backup interval; 0 if none are scheduled",
                        each -> each.config.to().isPresent()
                                ? each.config.every().toSeconds()
                                : 0);
    }

    private String begin(Task.Kind kind, BackupApi.@Nullable RestoreItem item) {
        config.requireDestination();
        String id = state.begin(kind, item);
        node.state().catchUp();
        return id;
    }

    private boolean cancel() {
        state.end(
                state.task
                        .get()
                        .filter(Task::running)
                        .orElseThrow(() -> new Refusal(REFUSED, "No backup or restore is running.")),
                "The task was canceled.");
        return true;
    }

    private BackupApi.Status report() {
        Optional<Task> task = state.task.get();
        return new BackupApi.Status(
                task.orElse(null),
                task.filter(Task::running).map(runner::progress).orElse(BackupApi.Progress.NONE),
                state.lastGood.get().filter(_ -> !isNewestDamaged()).orElse(null),
                node.report().backupSources().stream()
                        .flatMap(source -> source.trials().stream())
                        .toList());
    }

    @Override
    public void reload(BackupConfig next) {
        if (!next.equals(config)) {
            config = next;
            schedule.refresh();
        }
    }

    /** The epoch if there is none, or if the newest is damaged: earlier ones may share its files. */
    private Instant lastGood() {
        return isNewestDamaged() ? Instant.EPOCH : newest();
    }

    private boolean isNewestDamaged() {
        return schedule.damaged()
                .filter(backup -> backup.time().equals(newest()))
                .isPresent();
    }

    private Instant newest() {
        return Instant.ofEpochMilli(Math.max(
                schedule.newest().toEpochMilli(),
                state.lastGood.get().map(BackupApi.Summary::startedMillis).orElse(0L)));
    }

    @Override
    public Optional<ComponentStatus> status() {
        Instant last = lastGood();
        boolean none = last.equals(Instant.EPOCH);
        String time = last.truncatedTo(ChronoUnit.SECONDS).toString();
        ComponentStatus status = (node.restore().isPending()
                        ? new ComponentStatus(
                                ComponentStatus.State.STARTING, "restoring the cluster: see meridian backup status")
                        : config.to()
                                .map(to -> new ComponentStatus(
                                        ComponentStatus.State.READY,
                                        to.url() + ": "
                                                + (none
                                                        ? "no good one seen"
                                                        : "last good one " + time + "; "
                                                                + Formats.verified(state.verifiedMillis
                                                                        .get()
                                                                        .orElse(0L)))))
                                .orElse(new ComponentStatus(ComponentStatus.State.DISABLED, "")))
                .withDetails(
                        new Details(last.toEpochMilli(), none ? "" : "The last good backup is from " + time + "."));
        if (isNewestDamaged()) {
            status = status.with(
                    Problem.warning("The newest backup is damaged", "Earlier ones may share the damaged file.")
                            .with("meridian backup now", "uploads the affected data again"));
        } else if (none) {
            status = status.with(Problem.advice(
                    "There is no backup",
                    config.to().isPresent()
                            ? "Run meridian backup now."
                            : "Set backup.to in the nodes' configuration; that needs no restart."));
        }
        long failed = state.lastGood.get().map(BackupApi.Summary::failed).orElse(0L);
        if (failed > 0) {
            status = status.with(Problem.warning(
                            "The last good backup lacks " + Formats.count(failed, "item"),
                            "The reason is in meridian backup show.")
                    .with("meridian backup now", "tries again"));
        }
        if (!schedule.error().isEmpty()) {
            status = status.with(
                    Problem.warning("Backups fail on " + node.links().self(), schedule.error()));
        }
        return Optional.of(state.task
                .get()
                .filter(task -> !task.error().isEmpty())
                .flatMap(RunningBackup::problem)
                .map(status::with)
                .orElse(status));
    }

    private static Optional<Problem> problem(Task failed) {
        Problem problem = failed.kind().isBackup()
                ? Problem.warning("The last backup failed", "The next one resumes from what it has uploaded.")
                : Problem.critical(
                        "The restore of the cluster fails",
                        "It is retried. Until it succeeds or is canceled, the items that it lacks are not served.");
        return Optional.of(problem.with("meridian backup status", "shows the error"))
                .filter(_ -> failed.kind().isBackup() || failed.running());
    }

    /** A folder of this node would otherwise need the old key until the node's next backup. */
    @Override
    public void masterKeyRotated(Keyring keyring) {
        Disk disk = node.environment().disk();
        Stream.concat(config.to().stream(), config.regions().values().stream())
                .filter(location -> !location.url().startsWith("/") || disk.exists(Path.of(location.url())))
                .forEach(location -> new Repository(location.open(disk), node.encryption()).addIfUsed(keyring));
    }

    @Override
    public void close() {
        runner.close();
    }
}

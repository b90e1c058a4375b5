package meridian.backup;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.backup.repository.Repository;
import meridian.base.NodeId;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.Rpc;
import meridian.command.Failure;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.raft.Failures;
import meridian.raft.Role;
import meridian.server.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the task that is assigned to this node, also again after a restart. */
final class TaskRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TaskRunner.class);
    private static final Duration RESTORE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final BackupState state;
    private final Supplier<BackupConfig> config;
    private final Rpc<Boolean, Report> reports;
    private final PartUploads uploads;
    private final ShardRestore shards;
    private final Job job;
    private final Runnable unwatch;
    private volatile Optional<Meter> meter = Optional.empty();

    /** The id of this node's task; empty for none. */
    private volatile String assigned = "";

    /** Several jobs may be the first to use a destination, and would write the same file. */
    private final Object claiming = new Object();

    private record Report(List<String> kinds, BackupApi.Progress progress) {}

    TaskRunner(NodeContext node, BackupState state, Supplier<BackupConfig> config) {
        this.node = node;
        this.state = state;
        this.config = config;
        this.uploads = new PartUploads(node, state, config);
        this.shards = new ShardRestore(node, config);
        this.reports = node.cluster()
                .rpc(
                        Rpc.Spec.of("backup-report", Boolean.class, Report.class),
                        _ -> new Report(
                                node.report().backupSources().stream()
                                        .map(BackupSource::kind)
                                        .toList(),
                                meter.map(Meter::progress).orElse(BackupApi.Progress.NONE)));
        this.job = node.jobs()
                .every("task", node.restore().isPending() ? RESTORE_INTERVAL : Jobs.UNTIL_TRIGGERED, this::run);
        this.unwatch = node.state().watch(BackupState.TASKS, this::stateChanged);
    }

    private synchronized void stateChanged() {
        String before = assigned;
        assigned = state.own().map(Task::id).orElse("");
        if (node.restore().isPending() && state.clusterRestored.get().isPresent()) {
            node.restore().finish();
            job.setInterval(Jobs.UNTIL_TRIGGERED);
        }
        state.unrestored.get().ifPresent(titles -> node.restore().limitTo(List.of(titles)));
        if (!assigned.equals(before)) {
            job.trigger();
        }
    }

    /** Returns this node's destination. */
    Repository repository() {
        Repository repository = new Repository(
                config.get().requireDestination().open(node.environment().disk()), node.encryption());
        synchronized (claiming) {
            repository.claim(state.lineage());
        }
        return repository;
    }

    BackupApi.Progress progress(Task task) {
        return reports.call(new NodeId(task.node()), true, TIMEOUT)
                .thenApply(Report::progress)
                .exceptionally(_ -> BackupApi.Progress.NONE)
                .join();
    }

    private void run() throws InterruptedException {
        if (node.restore().isPending()
                && node.store().group().role() == Role.LEADER
                && state.task.get().filter(state::isActive).isEmpty()) {
            state.begin(Task.Kind.RESTORE_CLUSTER, null);
        }
        if (!assigned.isEmpty()) {
            // A node that is replaying its log sees tasks that have long ended.
            node.state().catchUp();
            Optional<Task> task = state.own().filter(own -> own.id().equals(assigned));
            if (task.isPresent()) {
                attempt(task.get());
            }
        }
    }

    private void attempt(Task task) throws InterruptedException {
        Meter counting =
                new Meter(node.environment().ticker(), () -> config.get().rate(), () -> !assigned.equals(task.id()));
        meter = Optional.of(counting);
        try {
            execute(task, counting);
        } catch (ExecutionException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted() && assigned.equals(task.id())) {
                failed(task, e);
            }
            return;
        } finally {
            meter = Optional.empty();
        }
        state.end(task, "");
    }

    private void execute(Task task, Meter counting) throws InterruptedException, ExecutionException {
        switch (task.kind()) {
            case BACKUP, FULL_BACKUP ->
                new BackupRun(node, state, config.get(), task, counting, uploads).run(repository(), kindsOfAllNodes());
            case RESTORE_ITEM -> new RestoreRun(node, state, task, counting).restoreItem(config.get(), repository());
            case RESTORE_CLUSTER -> new RestoreRun(node, state, task, counting).restoreCluster(config.get(), shards);
        }
    }

    private Set<String> kindsOfAllNodes() throws InterruptedException, ExecutionException {
        return reports.callAll(true, TIMEOUT).get().values().stream()
                .flatMap(report -> report.kinds.stream())
                .collect(Collectors.toSet());
    }

    /** The restore of a cluster is retried until it succeeds or is canceled. */
    private void failed(Task task, Exception cause) {
        String error = Failures.message(cause);
        if (!error.equals(task.error())) {
            LOG.atWarn()
                    .setCause(cause instanceof Refusal || cause instanceof Failure ? null : cause)
                    .log("Task {} ({}) failed: {}", task.id(), task.kind(), error);
        }
        if (task.kind() == Task.Kind.RESTORE_CLUSTER) {
            state.fenced(task, txn -> state.task.put(txn, task.with(true, error)));
        } else {
            state.end(task, error);
        }
    }

    @Override
    public void close() {
        unwatch.run();
    }
}

package meridian.worker;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Sink;
import meridian.pipeline.WorkerApi;
import meridian.server.ApplicationText;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;
import meridian.worker.connect.ConnectorTask;
import meridian.worker.connect.Connectors;
import meridian.worker.connect.ReplicationSlot;
import meridian.worker.engine.ExternalFlink;
import meridian.worker.engine.JobJar;
import meridian.worker.engine.RunningJob;
import meridian.worker.job.Compiler;
import meridian.worker.job.Sinks;
import meridian.worker.patch.EmbeddedFlink;
import meridian.worker.storage.Folders;
import meridian.worker.storage.Storage;
import org.apache.flink.client.program.ClusterClient;
import org.apache.flink.core.execution.RecoveryClaimMode;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt to run a pipeline. Flink never restarts a job: after a failure the node starts a new worker. */
final class PipelineRun {
    private static final Logger LOG = LoggerFactory.getLogger(PipelineRun.class);
    private static final String RESULTS = "results";
    private static final String WRITTEN = "written";
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(5);
    /** The first checkpoint waits until all state is downloaded, and then uploads all of it. */
    private static final Duration FIRST_CHECKPOINT_TIMEOUT = Duration.ofHours(2);

    /** Sinks commit a moment after a checkpoint. What they have not committed by then is committed at the next start. */
    private static final Duration COMMIT_DELAY = Duration.ofSeconds(2);

    private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(10);
    private static final long CANCEL_SECONDS = 10;

    private final WorkerApi.Launch launch;
    private final WorkerApi.Attempt attempt;
    private final Pipeline pipeline;
    private final NodeClient node;
    private final ExternalFlink external;
    private final Monitor monitor;
    private final CheckpointSchedule schedule;
    private final Connectors connectors;
    private final String results;
    /** Completes with whether to drain, or with the failure of another thread. */
    private final CompletableFuture<Boolean> stop;

    private volatile long transactionsOpenSince = Machine.clock().unixMillis();

    private @Nullable RunningJob job;

    PipelineRun(
            WorkerApi.Launch launch,
            NodeClient node,
            Monitor monitor,
            CheckpointSchedule schedule,
            CompletableFuture<Boolean> stop) {
        this.launch = launch;
        this.attempt = launch.attempt();
        this.pipeline = PipelineFile.parse(launch.definition().text()).pipeline();
        this.node = node;
        this.external = new ExternalFlink(node, attempt);
        this.monitor = monitor;
        this.schedule = schedule;
        this.stop = stop;
        this.connectors = new Connectors(pipeline, launch, node, monitor.report, stop::completeExceptionally);
        this.results = launch.marks().getOrDefault(RESULTS, attempt.folder() + "/" + attempt.number() + "/" + RESULTS);
    }

    WorkerApi.Outcome run() {
        try {
            return new WorkerApi.Outcome(
                    execute() ? WorkerApi.Ending.FINISHED : WorkerApi.Ending.STOPPED,
                    ApplicationText.EMPTY,
                    monitor.progress());
        } catch (Exception e) {
            LOG.error("Attempt {} failed", attempt.number(), e);
            return new WorkerApi.Outcome(
                    PipelineException.isPermanent(e) ? WorkerApi.Ending.FAILED : WorkerApi.Ending.CRASHED,
                    ApplicationText.of(PipelineException.describe(e)),
                    monitor.progress());
        } finally {
            if (job != null) {
                // Aborts the transactions that are in no checkpoint.
                job.cancel()
                        .completeOnTimeout(null, CANCEL_SECONDS, TimeUnit.SECONDS)
                        .join();
            }
        }
    }

    /** Returns whether the pipeline has finished. */
    private boolean execute() throws Exception {
        ExternalFlink.Predecessor predecessor = external.takeOver(launch.marks());
        CompletableFuture<ClusterClient<?>> cluster = isExternal()
                ? CompletableFuture.completedFuture(
                        ExternalFlink.requireSameVersion(external.connect(launch.cluster())))
                : EmbeddedFlink.start(attempt.parallelism(), this::saveOrHalt);
        CompletableFuture<?> sourcesReady = CompletableFuture.completedFuture(true);
        if (!isExternal()) {
            sourcesReady = connectors.startSources(Connectors.Share.ALL, true);
            connectors.startSinks(Connectors.Share.ALL);
        }
        Compiler compiler = new Compiler(launch.definition(), launch.environment(), attempt);
        Compiler.Jobs jobs = compiler.compile(
                external.jobName(pipeline.name()), results, Optional.of(launch).filter(_ -> isExternal()));
        if (!launch.plan().stateNotIn(jobs.plan()).isEmpty()) {
            throw PipelineException.permanent(
                    "This version of Meridian plans the SQL differently. `meridian flow check` shows which state would be lost.");
        }
        if (!await(sourcesReady) || !runConnectors(cluster.join(), compiler, ConnectorTask.Phase.BEFORE)) {
            return false;
        }
        if (jobs.batch().isPresent() && !launch.marks().containsKey(RESULTS)) {
            monitor.setRunning();
            if (!complete(cluster.join(), jobs.batch().get())) {
                return false;
            }
            node.mark(RESULTS, results);
        }
        if (!(predecessor.finished() && pipeline.isBatch()) && !launch.marks().containsKey(WRITTEN)) {
            if (!stream(
                    cluster.join(),
                    compiler,
                    jobs.streaming(),
                    predecessor.checkpoint().orElse(launch.checkpoint()))) {
                return false;
            }
            node.mark(WRITTEN, "");
        }
        expire();
        deleteCheckpoints();
        return runConnectors(cluster.join(), compiler, ConnectorTask.Phase.AFTER)
                && await(connectors.finishDeliveries(Connectors.Share.ALL));
    }

    private boolean isExternal() {
        return !launch.cluster().isEmpty();
    }

    private boolean runConnectors(ClusterClient<?> cluster, Compiler compiler, ConnectorTask.Phase phase)
            throws IOException {
        return !isExternal()
                || !phase.isNeededBy(pipeline)
                || complete(cluster, compiler.connectors(external.jobName(pipeline.name()), launch, phase));
    }

    /** Runs a job to its end. Returns false if the pipeline is stopped first. */
    private boolean complete(ClusterClient<?> cluster, JobGraph graph) throws IOException {
        RunningJob running = submit(cluster, graph);
        if (!await(running.result())) {
            return false;
        }
        monitor.update(running.awaitSuccess());
        return true;
    }

    private RunningJob submit(ClusterClient<?> cluster, JobGraph graph) throws IOException {
        if (isExternal()) {
            File jar = new File(System.getProperty("java.io.tmpdir"), WorkerApi.JOB_JAR);
            if (!jar.exists()) {
                JobJar.write(launch.definition(), Map.of(), new FileOutputStream(jar));
            }
            graph.getUserJars().clear();
            graph.addJar(Path.fromLocalFile(jar));
        }
        RunningJob submitted = RunningJob.submit(cluster, graph);
        job = submitted;
        monitor.follow(() -> cluster.getAccumulators(submitted.id()));
        LOG.info("Submitted job {}", submitted.id());
        return submitted;
    }

    /** Returns whether the job has reached the end of its sources. */
    private boolean stream(ClusterClient<?> cluster, Compiler compiler, JobGraph graph, String checkpoint)
            throws Exception {
        if (!checkpoint.isEmpty()) {
            LOG.info("Restoring {}", checkpoint);
            graph.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(
                    Storage.path(attempt, checkpoint + "/_metadata").toString(), true, RecoveryClaimMode.NO_CLAIM));
        }
        transactionsOpenSince = Machine.clock().unixMillis();
        RunningJob running = submit(cluster, graph);
        if (isExternal()) {
            external.markSubmitted(running.id(), transactionsOpenSince, launch.cluster());
        }
        while (await(
                running.result().copy().completeOnTimeout(null, schedule.nextWaitMillis(), TimeUnit.MILLISECONDS))) {
            if (running.result().isDone()) {
                monitor.update(running.awaitSuccess());
                if (!pipeline.isBatch()) {
                    throw PipelineException.positionLost(
                            "The job was stopped on the Flink cluster, which deletes its checkpoint");
                }
                return true;
            }
            if (schedule.isDue(Machine.clock().unixMillis()) && checkpoint(running)) {
                schedule.completed(pipeline.checkpoint());
                if (monitor.setRunning()) {
                    LOG.info("Completed the first checkpoint");
                    Thread.ofVirtual().name("cleanup").start(this::cleanUpPeriodically);
                }
            }
        }
        if (monitor.isRunning()) {
            shutDown(running, compiler);
        }
        return false;
    }

    private void shutDown(RunningJob running, Compiler compiler) throws Exception {
        if (stop.join()) {
            running.drain(Storage.ofAttempt(attempt).toString());
            monitor.update(running.awaitSuccess());
            if (isExternal() && ConnectorTask.Phase.AFTER.isNeededBy(pipeline)) {
                RunningJob last = submit(
                        running.cluster(),
                        compiler.connectors(external.jobName(pipeline.name()), launch, ConnectorTask.Phase.AFTER));
                awaitDelivery(last.result());
                last.awaitSuccess();
            } else {
                awaitDelivery(connectors.finishDeliveries(Connectors.Share.ALL));
            }
        } else if (checkpoint(running)) {
            Thread.sleep(COMMIT_DELAY);
        }
        LOG.info("Stopped the job");
    }

    /** Waits as long as no connector fails. The node limits the time of a stop. */
    private void awaitDelivery(CompletableFuture<?> delivery) {
        while (!delivery.thenApply(_ -> true)
                .completeOnTimeout(false, CANCEL_SECONDS, TimeUnit.SECONDS)
                .join()) {
            if (monitor.progress().isDegraded()) {
                throw new PipelineException("A sink has not received its last rows");
            }
        }
    }

    /** Returns whether it has succeeded. */
    private boolean checkpoint(RunningJob running) {
        Duration timeout = monitor.isRunning() ? CHECKPOINT_TIMEOUT : FIRST_CHECKPOINT_TIMEOUT;
        long triggered = Machine.clock().unixMillis();
        CompletableFuture<Long> checkpoint = running.checkpoint().orTimeout(timeout.toSeconds(), TimeUnit.SECONDS);
        CompletableFuture.anyOf(checkpoint, running.result())
                .exceptionally(_ -> false)
                .join();
        if (checkpoint.state() != Future.State.SUCCESS) {
            if (!running.result().isDone()
                    && Machine.clock().unixMillis() - transactionsOpenSince
                            > timeout.plus(pipeline.checkpoint()).toMillis()) {
                throw new PipelineException(
                        "No checkpoint has completed for " + timeout.toMinutes() + " minutes",
                        checkpoint.exceptionNow());
            }
            return false;
        }
        if (isExternal()) {
            save(external.pointer(attempt.number(), checkpoint.join()));
        }
        transactionsOpenSince = triggered;
        return true;
    }

    private void save(String pointer) {
        node.call(
                WorkerApi.SAVE_CHECKPOINT,
                new WorkerApi.Checkpoint(
                        pointer, attempt.number(), Machine.clock().unixMillis(), transactionsOpenSince));
    }

    /**
     * Saves a checkpoint, and halts the process if that fails. After an exception Flink would delete the checkpoint,
     * although the node may have saved it.
     */
    private void saveOrHalt(String pointer) {
        try {
            save(Storage.url(new Path(pointer)));
        } catch (RuntimeException e) {
            LOG.error("Failed to save a checkpoint: {}", PipelineException.describe(e));
            Runtime.getRuntime().halt(1);
        }
    }

    /** Returns false if the pipeline is stopped first. */
    private boolean await(CompletableFuture<?> event) {
        CompletableFuture.anyOf(stop, event).join();
        return !stop.isDone();
    }

    private void cleanUpPeriodically() {
        Duration interval = Stream.concat(
                        Stream.of(CLEANUP_INTERVAL),
                        pipeline.sinks().values().stream().flatMap(sink -> sink.retention().stream()))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        while (!stop.isDone()) {
            try {
                deleteCheckpoints();
                expire();
                connectors.dropUnusedSlots();
            } catch (IOException | RuntimeException e) {
                LOG.warn(
                        "Failed to clean up; retrying in {} s: {}",
                        interval.toSeconds(),
                        PipelineException.describe(e));
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }

    /** Deletes the checkpoints of earlier attempts. */
    private void deleteCheckpoints() throws IOException {
        Path folder = Storage.path(attempt, attempt.folder());
        Folders.delete(
                folder,
                object -> !Storage.url(object.getPath()).startsWith(results) && isEarlier(object.getPath(), attempt));
        Folders.abortUploads(folder, path -> isEarlier(path, attempt));
    }

    private static boolean isEarlier(Path object, WorkerApi.Attempt attempt) {
        return Long.parseLong(Storage.url(object)
                        .substring(attempt.folder().length() + 1)
                        .split("/", 2)[0])
                < attempt.number();
    }

    /** A restore commits the files of its checkpoint again, and fails if one has been deleted. So those are kept. */
    private void expire() throws IOException {
        for (Map.Entry<String, Sink> sink : pipeline.sinks().entrySet()) {
            if (sink.getValue().retention().isPresent()) {
                Sinks.expire(
                        attempt,
                        pipeline,
                        sink.getKey(),
                        transactionsOpenSince
                                - sink.getValue().retention().get().toMillis());
            }
        }
    }

    /** Removes what a stopped pipeline has outside the node's reach. */
    static void cleanUp(WorkerApi.Launch launch, NodeClient node) throws Exception {
        Path folder = Storage.path(launch.attempt(), launch.attempt().folder());
        List<FileStatus> objects = Folders.objects(folder, _ -> true);
        node.checkFence();
        for (FileStatus object : objects) {
            folder.getFileSystem().delete(object.getPath(), false);
        }
        Folders.abortUploads(folder, path -> isEarlier(path, launch.attempt()));
        launch.captured()
                .forEach(database ->
                        ReplicationSlot.dropAllExcept(database, launch.attempt().pipelineId(), Set.of(), node));
        if (!launch.cluster().isEmpty()) {
            new ExternalFlink(node, launch.attempt()).connect(launch.cluster()).close();
        }
    }
}

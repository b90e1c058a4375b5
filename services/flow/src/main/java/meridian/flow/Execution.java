package meridian.flow;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.Formats;
import meridian.cluster.Job;
import meridian.component.Quarantine;
import meridian.pipeline.Connection;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import meridian.server.ApplicationText;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.server.Tasks;
import meridian.server.sandbox.Sandbox;
import org.jspecify.annotations.Nullable;

/** Keeps a worker running for one revision of a deployment, until the pipeline has finished or has failed for good. */
final class Execution implements Supervisor.Program {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration INSPECT_INTERVAL = Duration.ofSeconds(5);
    private static final long STOP_SECONDS_MAX = 60;

    /** Draining emits all open windows, and Flink then uploads the whole state. */
    private static final long DRAIN_SECONDS_MAX = 600;

    private static final Duration CHECKPOINT_DELAY_MAX = Duration.ofSeconds(45);
    /** A start takes seconds of processor time, so repeated crashes wait longer than the supervisor would. */
    private static final Duration CRASH_DELAY = Duration.ofSeconds(10);

    private static final int CRASHES_MAX = 12;

    /** A start has succeeded after this many polls. Until then, sources look stalled if the state took long to restore. */
    private static final long STARTED_POLLS = Duration.ofSeconds(10).dividedBy(POLL_INTERVAL);

    private final Resources resources;
    private final Workers workers;
    private final FlowState.Deployed deployed;
    private final WorkerLog log;
    private final CompletableFuture<Supervisor> supervisor = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Worker worker;
    private volatile boolean stopping;
    private volatile ApplicationText error = ApplicationText.EMPTY;
    private int crashes;
    private volatile Progress progress = Progress.NONE;
    private volatile Map<String, Long> lags = Map.of();
    private @Nullable Attempt attempt;
    private WorkerApi.@Nullable Launch launch;

    /** The supervisor logs the message of an exception, so the worker's error is not in that. */
    private static final class WorkerFailure extends RuntimeException {
        private final transient ApplicationText error;
        private final boolean isPermanent;

        WorkerFailure(ApplicationText error, boolean isPermanent) {
            super("its job has failed; see `meridian flow show`");
            this.error = error;
            this.isPermanent = isPermanent;
        }

        static WorkerFailure of(ApplicationText reason) {
            return new WorkerFailure(reason.between("The worker failed: ", ""), false);
        }
    }

    Execution(Resources resources, Workers workers, FlowState.Deployed deployed, WorkerLog log) {
        this.resources = resources;
        this.workers = workers;
        this.deployed = deployed;
        this.log = log;
        supervisor.complete(Supervisor.start(
                new Supervisor.Settings("flow-" + deployed.name(), workers.memoryBytesMax(), POLL_INTERVAL),
                this,
                resources.node().environment(),
                resources.node().sandboxes()));
    }

    Deployment deployment() {
        return deployed.deployment();
    }

    @Override
    public List<String> command(Sandbox sandbox) throws InterruptedException {
        if (stopping || resources.state().settled(deployed).isPresent()) {
            closed.await();
        }
        if (closed.await(CRASH_DELAY.toSeconds() * Math.clamp(crashes - 2, 0, CRASHES_MAX), TimeUnit.SECONDS)) {
            throw new InterruptedException("the pipeline is stopped");
        }
        Attempt next = new Attempt(resources, workers, deployed);
        attempt = next;
        if (worker != null) {
            fail(next, WorkerFailure.of(processError()));
        }
        String item = PipelineKind.KIND.id(deployed.name()) + "@" + deployment().revision();
        try (var _ = resources.node().quarantine().begin(item, Quarantine.Scope.CLUSTER)) {
            launch = next.prepare();
            log.add("Starting attempt " + next.number() + " of version "
                    + deployed.version().number() + " with parallelism " + deployed.parallelism());
            return workers.command(sandbox, deployed.name());
        } catch (RuntimeException e) {
            fail(next, e);
            throw e;
        }
    }

    private void fail(Attempt failed, RuntimeException cause) {
        WorkerFailure failure = cause instanceof WorkerFailure reported
                ? reported
                : new WorkerFailure(
                        ApplicationText.of(Tasks.messageOf(cause)), cause instanceof Attempt.PermanentFailure);
        error = failure.error;
        worker = null;
        log.add(error.reveal());
        failed.recordError(error);
        if (failure.isPermanent) {
            failed.settle(PipelineState.FAILED, progress, error);
        }
    }

    @Override
    public Supervisor.Instance awaitReady(Process process) {
        Worker started = new Worker(process, Objects.requireNonNull(attempt), Objects.requireNonNull(launch));
        worker = started;
        return started;
    }

    @Override
    public boolean log(String line) {
        log.add(line);
        return false;
    }

    private final class Worker implements Supervisor.Instance {
        private final Process process;
        private final Attempt own;
        private final Map<String, Connection> connections;
        private final PipeRpc rpc;
        private final CompletableFuture<WorkerApi.Outcome> outcome;
        private final Job inspection;
        private CompletableFuture<?> heartbeat = CompletableFuture.completedFuture(true);
        private volatile @Nullable RuntimeException violation;
        private volatile boolean running;
        private volatile boolean degraded;
        private final AtomicInteger runningPolls = new AtomicInteger();

        Worker(Process process, Attempt own, WorkerApi.Launch request) {
            this.process = process;
            this.own = own;
            this.connections = request.environment().connections();
            this.rpc = PipeRpc.to(process);
            own.serve(rpc);
            this.outcome = rpc.call(WorkerApi.RUN, request);
            this.inspection = resources.node().jobs().every("inspect", INSPECT_INTERVAL, this::inspect);
        }

        /** Flink does not notice a deleted bucket, or a topic that was replaced. */
        private void inspect() {
            Map<String, String> topics = resources.topics().list();
            Map<String, String> missing = resources.missing(deployed.pipeline(), topics.keySet());
            try {
                own.requireResources(topics, missing);
            } catch (Refusal | Attempt.PermanentFailure e) {
                violation = e;
                return;
            }
            own.abortStaleTransactions();
            lags = running && !deployed.pipeline().isBatch() ? own.lags() : lags;
        }

        @Override
        public boolean poll() {
            try {
                verify();
            } catch (RuntimeException e) {
                process.destroyForcibly();
                fail(own, e);
                throw e;
            }
            crashes = running && runningPolls.incrementAndGet() > STARTED_POLLS ? 0 : crashes;
            boolean responded = heartbeat.isDone();
            if (responded && !outcome.isDone()) {
                heartbeat = rpc.call(
                                WorkerApi.PROGRESS,
                                resources
                                        .state()
                                        .checkpointsSuspendedUntil()
                                        .get()
                                        .filter(_ -> RestoreAdvice.obstacle(deployed.pipeline())
                                                .isEmpty())
                                        .orElse(0L))
                        .thenAccept(this::report);
            }
            return responded;
        }

        /** Throws if the worker has failed, or must not go on. */
        private void verify() {
            own.requireAllowed();
            RuntimeException found = violation;
            if (found != null) {
                throw found;
            }
            if (outcome.state() == Future.State.FAILED && process.isAlive()) {
                throw WorkerFailure.of(ApplicationText.of(Tasks.messageOf(outcome.exceptionNow())));
            }
            if (outcome.state() == Future.State.SUCCESS && !stopping) {
                WorkerApi.Outcome ended = outcome.resultNow();
                progress = ended.progress();
                switch (ended.ending()) {
                    case FINISHED -> own.settle(PipelineState.FINISHED, progress, ApplicationText.EMPTY);
                    case FAILED -> throw new WorkerFailure(ended.error(), true);
                    case CRASHED, STOPPED -> throw new WorkerFailure(ended.error(), false);
                }
                stopping = true;
            }
            if (!connections.equals(resources.connections(connections.keySet().stream()))) {
                log.add("Restarting, because a connection was changed");
                crashes = 0;
                worker = null;
                supervisor.join().restart();
            }
        }

        private void report(Progress reported) {
            if (reported.running() && !running) {
                running = true;
                error = ApplicationText.EMPTY;
                inspection.trigger();
            }
            degraded = reported.isDegraded();
            progress = reported;
        }

        @Override
        public void close() {
            inspection.cancel();
            running = false;
            degraded = false;
            crashes++;
        }
    }

    private record Condition(PipelineState state, ApplicationText reason) {}

    private ApplicationText processError() {
        Supervisor.Status status = supervisor.join().status();
        return status.exit()
                .filter(exit -> exit.reason() == Supervisor.Exit.Reason.HEAP_EXHAUSTED)
                .map(exit -> new Supervisor.Exit(
                                exit.reason(), "out of memory: it exceeded flow.worker-memory", exit.lastLogLine())
                        .describe())
                .orElseGet(status::error);
    }

    private Condition condition() {
        Worker current = worker;
        ApplicationText processError = processError();
        if (current != null && current.process.isAlive()) {
            if (current.degraded) {
                return new Condition(PipelineState.DEGRADED, ApplicationText.EMPTY);
            }
            List<String> stalled = progress.stalledParts();
            if (current.running && current.runningPolls.get() > STARTED_POLLS && !stalled.isEmpty()) {
                return new Condition(
                        PipelineState.DEGRADED,
                        ApplicationText.of("Stalled: " + Formats.list(stalled)
                                + ". Windows and joins wait for the missing records."));
            }
            if (current.running) {
                ApplicationText reason = isCheckpointOverdue()
                        ? ApplicationText.of("A checkpoint is overdue, so results are delayed.")
                        : processError;
                return new Condition(reason.isEmpty() ? PipelineState.RUNNING : PipelineState.DEGRADED, reason);
            }
            // On a busy machine a new JVM does not respond for some seconds.
            processError = ApplicationText.EMPTY;
        }
        ApplicationText reason = error.isEmpty() ? processError : error;
        return new Condition(reason.isEmpty() ? PipelineState.STARTING : PipelineState.RESTARTING, reason);
    }

    Runner.Report report() {
        Condition now = condition();
        Progress last = progress;
        Map<String, Map<String, Long>> values = new TreeMap<>();
        last.values().forEach((part, each) -> values.put(part, new TreeMap<>(each)));
        lags.forEach((part, lag) ->
                values.computeIfAbsent(part, _ -> new TreeMap<>()).put(Progress.LAG, lag));
        return new Runner.Report(
                deployment().revision(), now.state, now.reason, new Progress(last.running(), values, last.errors()));
    }

    private boolean isCheckpointOverdue() {
        long due = resources.node().environment().clock().unixMillis()
                - deployed.pipeline().checkpoint().plus(CHECKPOINT_DELAY_MAX).toMillis();
        return resources
                .state()
                .checkpoint(deployed.name())
                .get()
                .filter(last -> last.millis() < due && !deployed.pipeline().isBatch())
                .isPresent();
    }

    /** Lets the worker complete a last checkpoint. Returns why it has not, or an empty text. */
    ApplicationText stop(boolean drain) throws InterruptedException {
        stopping = true;
        Worker current = worker;
        if (current == null || current.outcome.isDone()) {
            return ApplicationText.EMPTY;
        }
        long seconds = drain && current.running ? DRAIN_SECONDS_MAX : STOP_SECONDS_MAX;
        current.rpc.call(WorkerApi.STOP, drain);
        try {
            WorkerApi.Outcome ended = current.outcome.get(seconds, TimeUnit.SECONDS);
            progress = ended.progress();
            return ended.error();
        } catch (ExecutionException | TimeoutException _) {
            return ApplicationText.of("the worker did not stop within " + seconds + " s");
        }
    }

    void close() {
        closed.countDown();
        supervisor.join().close();
        workers.clear(deployed.name());
    }
}

package meridian.telemetry.store;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.component.NodeContext;
import meridian.component.Startup;
import meridian.pipeline.WorkerPackage;
import meridian.server.ChildJvm;
import meridian.server.PipeRpc;
import meridian.server.PipeWorker;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.server.Tasks;
import meridian.server.sandbox.Sandbox;
import meridian.telemetry.api.TelemetryWorkerApi;
import meridian.telemetry.spec.TelemetryConfig;
import org.jspecify.annotations.Nullable;

/** The child process that decodes and searches telemetry. A call starts it, and it stops when it is idle. It has no network. */
public final class WorkerProcess implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final NodeContext node;
    private final Disk disk;
    private final TelemetryConfig config;
    private final WorkerPackage workers;
    private final Path folder;
    private final Path cacheFolder;
    private final AtomicLong folders = new AtomicLong();
    private @Nullable PipeWorker child;
    private long calledNanos;
    private boolean closed;

    public WorkerProcess(
            NodeContext node, TelemetryConfig config, WorkerPackage workers, Path folder, Path cacheFolder) {
        this.node = node;
        this.disk = node.environment().disk();
        this.config = config;
        this.workers = workers;
        this.folder = folder;
        this.cacheFolder = cacheFolder;
        disk.delete(folder);
    }

    private final class Child implements PipeWorker.Program {

        @Override
        public List<String> command(Sandbox sandbox) {
            Stream.of(folder, cacheFolder).forEach(disk::createPrivateFolder);
            Path temporary = sandbox.write(folder).read(cacheFolder).temporaryFolder();
            List<String> options = new ArrayList<>(ChildJvm.inFolder(temporary));
            options.addAll(List.of(
                    "-Dslf4j.internal.verbosity=ERROR",
                    "-XX:-CreateCoredumpOnCrash",
                    "-XX:+UseSerialGC",
                    "-Xms32m",
                    "-Xmx" + (config.workerMemory() >> 20) / 5 + "m"));
            List<String> command = new ArrayList<>(
                    workers.command(sandbox, "query-class-path", "meridian.sql.telemetry.TelemetryWorker", options));
            // It has four instances of DuckDB.
            command.addAll(List.of(temporary.toString(), Long.toString(config.workerMemory() / 6)));
            return command;
        }

        @Override
        public Supervisor.Instance awaitReady(PipeRpc rpc) throws InterruptedException, ExecutionException {

            rpc.call(TelemetryWorkerApi.PING, true).get();

            AtomicBoolean hasResponded = new AtomicBoolean(true);
            return () -> {
                boolean responded = hasResponded.getAndSet(false);
                if (responded) {
                    rpc.call(TelemetryWorkerApi.PING, true).thenRun(() -> hasResponded.set(true));
                }
                return responded;
            };
        }

        @Override
        public Refusal explain(PipeWorker.Crash crash) {
            return crash.ofMemory() && crash.hadStarted()
                    ? new Refusal(REFUSED, "The worker exceeded telemetry.worker-memory.")
                    : new Refusal(UNAVAILABLE, "The telemetry worker failed: " + crash.message() + ".");
        }
    }

    private synchronized PipeWorker running() {
        if (closed) {
            throw new Refusal(UNAVAILABLE, "The node is stopping.");
        }
        if (child == null || child.ended().isDone()) {
            child = new PipeWorker(
                    new Supervisor.Settings("telemetry-worker", config.workerMemory(), POLL_INTERVAL),
                    new Child(),
                    node.environment(),
                    node.sandboxes());
        }
        calledNanos = node.environment().ticker().nanos();
        return child;
    }

    void requireInstalled() {
        workers.requireInstalled(node.locality().id());
    }

    /** @throws Refusal with the code {@code UNAVAILABLE} unless the request itself may be at fault */
    public <Q, R> R call(PipeRpc.Method<Q, R> method, Q request) {
        PipeWorker current = running();
        CompletableFuture<R> response = current.call(method, request);
        try {
            if (CompletableFuture.anyOf(response, current.ended()).get(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    instanceof Refusal ended) {
                throw ended;
            }
            return response.join();
        } catch (ExecutionException e) {
            throw Refusal.wrapping(e, REFUSED, Tasks.messageOf(e));
        } catch (TimeoutException e) {
            current.stop(new Refusal(UNAVAILABLE, "The telemetry worker did not respond, and was stopped."));
            throw new Refusal(REFUSED, Tasks.messageOf(current.ended().join()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Refusal(UNAVAILABLE, "The call was interrupted.", e);
        }
    }

    /** Runs the work with a new folder that the worker can write to. */
    void inFolder(Consumer<Path> work) {
        Path own = folder.resolve(Long.toString(folders.incrementAndGet()));
        disk.createPrivateFolder(own);
        try {
            work.accept(own);
        } finally {
            disk.delete(own);
        }
    }

    public synchronized boolean isRunning() {
        return child != null && !child.ended().isDone();
    }

    public synchronized boolean isStalled() {
        return child != null && child.isStalled();
    }

    synchronized void stopIfIdle() {
        if (child != null
                && config.startup() != Startup.ALWAYS
                && node.environment().ticker().since(calledNanos).compareTo(IDLE_TIMEOUT) > 0) {
            child.stop(new Refusal(UNAVAILABLE, "The telemetry worker was idle."));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (child != null) {
            child.stop(new Refusal(UNAVAILABLE, "The node is stopping."));
        }
    }
}

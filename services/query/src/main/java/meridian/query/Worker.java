package meridian.query;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import meridian.analysis.QueryWorkerApi;
import meridian.component.Formats;
import meridian.component.NodeContext;
import meridian.pipeline.WorkerPackage;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.server.Tasks;
import meridian.server.sandbox.Sandbox;
import org.jspecify.annotations.Nullable;

/**
 * A process that runs the jobs of one user, one at a time. DuckDB's own limits and its cancellation are cooperative, so a job is ended by
 * killing the process, which affects no other job.
 */
final class Worker implements Supervisor.Program, AutoCloseable {
    /** A query can allocate about a gigabyte per second. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** See {@link QueryJob#userFolder}. */
    final Path userFolder;

    private final NodeContext node;
    private final long memoryBytes;
    private final Path folder;
    private final CompletableFuture<PipeRpc> ready = new CompletableFuture<>();
    private final CompletableFuture<String> crash = new CompletableFuture<>();
    private final Supervisor supervisor;
    private volatile @Nullable QueryJob job;
    private volatile long idleSince;
    private volatile boolean closed;

    Worker(NodeContext node, QueryConfig config, Path userFolder, String id) {
        this.userFolder = userFolder;
        this.node = node;
        this.memoryBytes = config.memory();
        this.folder = userFolder.resolve("worker-" + id);
        this.supervisor = Supervisor.start(
                new Supervisor.Settings("query-worker", memoryBytes, POLL_INTERVAL),
                this,
                node.environment(),
                node.sandboxes());
    }

    /** Throws unless the task succeeds. */
    void run(QueryJob next, QueryWorkerApi.Run run, Duration timeout) {
        job = next;
        CompletableFuture<String> response = ready.thenCompose(rpc -> rpc.call(QueryWorkerApi.RUN, run)
                .thenApply(_ -> "")
                // If the pipe is closed, the supervisor is about to report why.
                .exceptionallyCompose(
                        e -> rpc.hasEnded() ? crash : CompletableFuture.completedFuture(Tasks.messageOf(e))));
        String error = CompletableFuture.anyOf(response, crash, next.error)
                .completeOnTimeout(
                        "The query exceeded query.timeout, which is " + Formats.duration(timeout.toMillis()) + ".",
                        timeout.toMillis(),
                        TimeUnit.MILLISECONDS)
                .join()
                .toString();
        job = null;
        idleSince = node.environment().ticker().nanos();
        if (!response.isDone()) {
            close();
        }
        if (!error.isEmpty()) {
            next.error.complete(error);
            throw new Refusal(REFUSED, error);
        }
    }

    boolean hasStarted() {
        return ready.isDone();
    }

    boolean isAlive() {
        return !closed && !crash.isDone() && !(ready.isDone() && ready.join().hasEnded());
    }

    Optional<String> crash() {
        return crash.isDone() ? Optional.of(crash.join()) : Optional.empty();
    }

    Duration idleTime() {
        return node.environment().ticker().since(idleSince);
    }

    @Override
    public List<String> command(Sandbox sandbox) {
        node.environment().disk().createFolders(folder);
        node.environment().disk().hide(userFolder);
        sandbox.write(userFolder).connectAnywhere();
        return node.services()
                .use(WorkerPackage.class)
                .command(
                        sandbox,
                        "query-class-path",
                        "meridian.sql.QueryWorker",
                        List.of(
                                "-Djava.io.tmpdir=" + folder,
                                "-XX:ErrorFile=" + folder.resolve("crash.log"),
                                "-XX:-CreateCoredumpOnCrash",
                                "-XX:+UseSerialGC",
                                "-Xms32m",
                                "-Xmx" + (memoryBytes >> 20) * 3 / 8 + "m"));
    }

    @Override
    public Supervisor.Instance awaitReady(Process process) throws InterruptedException, ExecutionException {
        PipeRpc rpc = PipeRpc.to(process);
        SourceAccess.serve(rpc, () -> Objects.requireNonNull(job, "The query has ended.").access);
        rpc.call(QueryWorkerApi.PROGRESS, true).get();
        ready.complete(rpc);
        return new Supervisor.Instance() {
            private CompletableFuture<?> progress = ready;

            // A worker that does not respond runs into the timeout of its query.
            @Override
            public boolean poll() {
                QueryJob current = job;
                if (current != null && progress.isDone()) {
                    progress = rpc.call(QueryWorkerApi.PROGRESS, true).thenAccept(stage -> current.stage = stage);
                }
                return true;
            }
        };
    }

    /** The last log line may show data that a view hides. */
    @Override
    public boolean failed(Supervisor.Exit exit) {
        crash.complete(
                exit.reason() == Supervisor.Exit.Reason.HEAP_EXHAUSTED
                                || exit.reason() == Supervisor.Exit.Reason.MEMORY_LIMIT
                        ? "The query exceeded query.memory, which is " + Formats.bytes(memoryBytes) + "."
                        : "The worker failed: "
                                + (hasStarted()
                                        ? exit.message()
                                        : exit.describe().reveal()) + ".");
        return false;
    }

    @Override
    public synchronized void close() {
        closed = true;
        supervisor.close();
        node.environment().disk().delete(folder);
    }
}

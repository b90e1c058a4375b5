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
import meridian.base.Formats;
import meridian.component.NodeContext;
import meridian.pipeline.WorkerPackage;
import meridian.server.PipeRpc;
import meridian.server.PipeWorker;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.server.Tasks;
import meridian.server.sandbox.Sandbox;
import org.jspecify.annotations.Nullable;

/**
 * A process that runs the jobs of one user, one at a time. DuckDB's own limits and its cancellation are cooperative, so a job is ended by
 * killing the process, which affects no other job.
 */
final class Worker implements PipeWorker.Program, AutoCloseable {
    /** A query can allocate about a gigabyte per second. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** See {@link QueryJob#userFolder}. */
    final Path userFolder;

    private final NodeContext node;
    private final long memoryBytes;
    private final Path folder;
    private final PipeWorker process;
    private volatile @Nullable QueryJob job;
    private volatile long idleSince;
    private volatile boolean closed;

    Worker(NodeContext node, QueryConfig config, Path userFolder, String id) {
        this.userFolder = userFolder;
        this.node = node;
        this.memoryBytes = config.memory();
        this.folder = userFolder.resolve("worker-" + id);
        this.process = new PipeWorker(
                new Supervisor.Settings("query-worker", memoryBytes, POLL_INTERVAL),
                this,
                node.environment(),
                node.sandboxes());
    }

    /** Throws unless the task succeeds. */
    void run(QueryJob next, QueryWorkerApi.Run run, Duration timeout) {
        job = next;
        CompletableFuture<String> response =
                process.call(QueryWorkerApi.RUN, run).handle((_, e) -> e == null ? "" : Tasks.messageOf(e));
        Object end = CompletableFuture.anyOf(response, process.ended(), next.error)
                .completeOnTimeout(
                        "The query exceeded query.timeout, which is " + Formats.duration(timeout.toMillis()) + ".",
                        timeout.toMillis(),
                        TimeUnit.MILLISECONDS)
                .join();
        String error = end instanceof Refusal crash ? crash.getMessage() : end.toString();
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
        return process.hasStarted();
    }

    boolean isAlive() {
        return !closed && process.isAlive();
    }

    Optional<String> crash() {
        return process.ended().isDone() ? Optional.of(process.ended().join().getMessage()) : Optional.empty();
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
    public Supervisor.Instance awaitReady(PipeRpc rpc) throws InterruptedException, ExecutionException {

        SourceAccess.serve(rpc, () -> Objects.requireNonNull(job, "The query has ended.").access);
        rpc.call(QueryWorkerApi.PROGRESS, true).get();

        return new Supervisor.Instance() {
            private CompletableFuture<?> progress = CompletableFuture.completedFuture(true);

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

    @Override
    public Refusal explain(PipeWorker.Crash crash) {
        return new Refusal(
                REFUSED,
                crash.ofMemory()
                        ? "The query exceeded query.memory, which is " + Formats.bytes(memoryBytes) + "."
                        : "The worker failed: " + crash.message() + ".");
    }

    @Override
    public synchronized void close() {
        closed = true;
        process.close();
        node.environment().disk().delete(folder);
    }
}

package meridian.sql;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.LogManager;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.Task;
import meridian.model.ModelFile;
import meridian.model.ModelSearch;
import meridian.server.Json;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** Serves {@link QueryWorkerApi} on its standard input and output, and exits when the node closes them. */
public final class QueryWorker {
    private final PipeRpc node;

    /** A platform thread: native calls would keep the virtual threads of other requests from running. */
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("query").stackSize(16 << 20).factory());

    private volatile @Nullable TaskContext current;

    /** Opening an instance takes as long as a small query, so the next one is opened between tasks. */
    private Future<DuckDb> next = thread.submit(DuckDb::new);

    QueryWorker(PipeRpc node) {
        this.node = node;
        node.perform(QueryWorkerApi.RUN, this::run);
        node.handle(
                QueryWorkerApi.PROGRESS,
                _ -> Optional.ofNullable(current).map(TaskContext::stage).orElse(TaskContext.PLANNING));
    }

    public static void main(String[] arguments) {
        PipeRpc rpc = new PipeRpc(System.out);
        // Tribuo and LibSVM report each step.
        System.setOut(new PrintStream(OutputStream.nullOutputStream()));
        LogManager.getLogManager().reset();
        new QueryWorker(rpc);
        rpc.serve(System.in);
        Runtime.getRuntime().halt(0);
    }

    private synchronized void run(QueryWorkerApi.Run run) throws InterruptedException, ExecutionException {
        TaskContext context = new TaskContext(node, run);
        current = context;
        Session session = new Session(context, next.get());
        try {
            thread.submit(() -> {
                        execute(run.task(), session, context);
                        return true;
                    })
                    .get();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            throw new Refusal(
                    REFUSED,
                    context.withSourceNames(
                            cause instanceof Refusal || cause instanceof SqlError
                                    ? String.valueOf(cause.getMessage())
                                    : cause.toString()),
                    e);
        } finally {
            current = null;
            thread.execute(session::close);
            next = thread.submit(DuckDb::new);
        }
    }

    private static void execute(Task task, Session session, TaskContext context) throws IOException {
        Path result = context.output(QueryWorkerApi.RESULT);
        switch (task) {
            case Task.Query query
            when query.format() == Task.ResultFormat.TABLE ->
                Json.MAPPER.writeValue(
                        result.toFile(),
                        session.run(query.sql(), table -> session.database.table(table, query.rowsMax())));
            case Task.Query query ->
                Files.move(session.run(query.sql(), table -> session.copy(table, query.format())), result);
            case Task.Profile profile ->
                Json.MAPPER.writeValue(
                        result.toFile(), session.run(profile.sql(), new Profiler(session.database, context)::profile));
            case Task.Train train -> {
                Path data = session.run(
                        train.sql(),
                        table ->
                                session.copy(TrainingData.limited(session.database, table), Task.ResultFormat.PARQUET));
                save(TrainingData.read(session.database, data, train.options()).run(context::report), context);
                Files.move(data, context.output(QueryWorkerApi.TRAINING_DATA));
            }
            case Task.Import file -> {
                QueryWorkerApi.Reference object = new QueryWorkerApi.Reference(List.of(), file.url());
                // A listing sees all acknowledged uploads.
                context.call(QueryWorkerApi.LIST, object);
                Files.createDirectories(Path.of(context.run.folder()));
                save(ModelFile.importOnnx(Path.of(context.call(QueryWorkerApi.FETCH, object))), context);
            }
        }
    }

    private static void save(ModelSearch.Trained model, TaskContext context) throws IOException {
        Files.write(context.output(QueryWorkerApi.MODEL_FILE), model.file().array());
        Json.MAPPER.writeValue(context.output(QueryWorkerApi.RESULT).toFile(), model.card());
    }
}

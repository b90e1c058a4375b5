package meridian.sql;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import meridian.analysis.QueryWorkerApi;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** What the sessions of one task share: the node, the folders and the progress. */
final class TaskContext {
    static final QueryWorkerApi.Stage PLANNING = new QueryWorkerApi.Stage("planning", 0);

    final QueryWorkerApi.Run run;
    private final PipeRpc node;
    private final Map<Path, String> sourceNames = new HashMap<>();
    private volatile Supplier<QueryWorkerApi.Stage> stage = () -> PLANNING;
    private int names;

    TaskContext(PipeRpc node, QueryWorkerApi.Run run) {
        this.node = node;
        this.run = run;
    }

    <Q, R> R call(PipeRpc.Method<Q, R> method, Q request) {
        try {
            return node.call(method, request).join();
        } catch (CompletionException e) {
            throw Refusal.wrapping(e, REFUSED, Tasks.messageOf(e));
        }
    }

    Path output(String name) {
        return Path.of(run.folder(), name);
    }

    /** For a file or an object in the catalog. It is short, and no user's name begins with an underscore. */
    String newName() {
        return "_" + ++names;
    }

    Path link(Path link, String file, String source) {
        try {
            Files.createDirectories(Objects.requireNonNull(link.getParent()));
            sourceNames.put(link, source);
            return Files.createLink(link, Path.of(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the local files in a message. */
    String withSourceNames(String message) {
        String replaced = message;
        for (var source : sourceNames.entrySet()) {
            replaced = replaced.replace(source.getKey().toString(), source.getValue());
        }
        return replaced;
    }

    void report(QueryWorkerApi.Stage now) {
        stage = () -> now;
    }

    void follow(DuckDb database) {
        stage = () -> new QueryWorkerApi.Stage("running", database.percent());
    }

    QueryWorkerApi.Stage stage() {
        return stage.get();
    }
}

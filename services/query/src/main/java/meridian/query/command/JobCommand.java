package meridian.query.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import meridian.command.ApiCall;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.ProgressBar;
import meridian.command.RemoteCommand;
import meridian.query.QueryApi;
import meridian.server.Json;

/** A command that runs a job on a node, shows its progress, and cancels it at Ctrl-C. */
abstract class JobCommand extends RemoteCommand {
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(2);

    /** @param text {@code -} for standard input */
    String sql(String text) {
        return text.equals("-") ? read(Path.of(text)) : text;
    }

    /** @param result receives the parts of the result, and returns whether it wants more */
    <Q> void stream(ClusterConnection cluster, ApiCall<Q, QueryApi.Status> call, Q request, Predicate<byte[]> result) {
        // Ctrl-C may come before the first response, which has the job's id.
        CompletableFuture<String> started = new CompletableFuture<>();
        Runnable cancel = () -> QueryApi.CANCEL.send(
                cluster.within(CANCEL_TIMEOUT),
                started.orTimeout(CANCEL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .join());
        Thread atInterrupt = Thread.ofPlatform().unstarted(new FutureTask<>(cancel, true));
        Runtime.getRuntime().addShutdownHook(atInterrupt);
        try {
            QueryApi.Status status = call.send(cluster, request);
            String id = status.id();
            started.complete(id);
            try (ProgressBar progress = screen.progressBar()) {
                for (; !status.complete() && status.data().isEmpty(); status = QueryApi.POLL.send(cluster, id)) {
                    progress.show(status.stage().percent(), 100, status.stage().name());
                }
                progress.erase();
            }
            while (result.test(Base64.getDecoder().decode(status.data())) && !status.complete()) {
                status = QueryApi.POLL.send(cluster, id);
            }
            if (!status.complete()) {
                cancel.run();
            }
        } finally {
            if (atInterrupt.getState() == Thread.State.NEW) {
                Runtime.getRuntime().removeShutdownHook(atInterrupt);
            }
        }
    }

    /** For a job whose result is JSON. */
    <Q, R> R fetch(ClusterConnection cluster, ApiCall<Q, QueryApi.Status> call, Q request, Class<R> type) {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        stream(cluster, call, request, part -> {
            json.writeBytes(part);
            return true;
        });
        try {
            return Json.MAPPER.readValue(json.toByteArray(), type);
        } catch (IOException e) {
            throw new Failure("The result is not JSON.", e);
        }
    }
}

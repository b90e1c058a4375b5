package meridian.query;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.Task;
import meridian.api.Request;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.base.Formats;
import meridian.base.Hashes;
import meridian.base.Ticker;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** One task of a user, from its submission until its result has been fetched. */
final class QueryJob {
    private static final int PART_BYTES = 256 << 10;
    private static final int DESCRIPTION_BYTES_MAX = 64 << 10;
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    final String id;
    final Request request;
    final SourceAccess access;

    /** The folder of the files that count for {@code query.scratch-size}. */
    final Path data;

    final Path result;

    /** It has the jobs, workers and cached objects of one user, and is all that these workers can access. */
    final Path userFolder;

    /** Completes with the first error, which can also follow a success. */
    final CompletableFuture<String> error = new CompletableFuture<>();

    volatile QueryWorkerApi.Stage stage = new QueryWorkerApi.Stage("queued", 0);

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    final Task task;
    private final Consumer<QueryJob> afterwards;
    private final Path folder;
    private final Disk disk;
    private final Ticker ticker;
    private volatile long polledAt;
    private long sent;
    private volatile RemoteJobs.@Nullable Handle moved;

    /** @param afterwards stores what the task has made */
    QueryJob(Request request, Task task, Consumer<QueryJob> afterwards, Sources sources, Path parent) {
        Environment ports = sources.node().environment();
        this.id = HexFormat.of().toHexDigits(ports.randomness().nextLong());
        this.request = request;
        this.task = task;
        this.afterwards = afterwards;
        this.userFolder = parent.resolve(HexFormat.of()
                .formatHex(Hashes.sha256().digest(Bytes.utf8(request.owner()).array()), 0, 16));
        this.folder = userFolder.resolve(id);
        this.data = folder.resolve("data");
        this.result = data.resolve(QueryWorkerApi.RESULT);
        this.disk = ports.disk();
        this.ticker = ports.ticker();
        this.polledAt = ticker.nanos();
        this.access = new SourceAccess(sources, request, data, userFolder.resolve("cache"), error::isDone);
    }

    /** Runs the task on a worker, and blocks until it has succeeded or failed. */
    void run(Worker worker, QueryConfig config) {
        Path links = folder.resolve("links");
        try (access) {
            stage = new QueryWorkerApi.Stage("starting", 0);
            worker.run(
                    this,
                    new QueryWorkerApi.Run(task, data.toString(), links.toString(), config.memory() / 2),
                    config.timeout());
            afterwards.accept(this);
        } catch (RuntimeException | Error e) {
            Tasks.report(e);
            error.complete(String.valueOf(e.getMessage()));
        }
        disk.delete(links);
    }

    void end() {
        ended.complete(true);
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    Duration sinceLastPoll() {
        return ticker.since(polledAt);
    }

    /** Waits briefly for the end. Each call then returns the next part of the result. */
    QueryApi.Status poll(RemoteJobs remote) {
        polledAt = ticker.nanos();
        CompletableFuture.anyOf(ended, error)
                .completeOnTimeout(true, POLL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        boolean hasResult = ended.isDone();
        access.revocation().ifPresent(error::complete);
        // A model is stored from the files of the job, so those must be here.
        if (error.isDone()
                && access.elsewhere().isPresent()
                && !(task instanceof Task.Train || task instanceof Task.Import)) {
            return pollElsewhere(remote);
        }
        if (error.isDone()) {
            throw new Refusal(REFUSED, error.join());
        }
        return hasResult ? nextPart() : new QueryApi.Status(id, stage, "", false);
    }

    private synchronized QueryApi.Status pollElsewhere(RemoteJobs remote) {
        RemoteJobs.Handle before = moved;
        RemoteJobs.Handle now =
                before == null ? remote.start(this, access.elsewhere().orElseThrow()) : remote.poll(this, before);
        moved = now;
        if (now.last().complete()) {
            afterwards.accept(this);
        }
        return new QueryApi.Status(
                id, now.last().stage(), now.last().data(), now.last().complete());
    }

    private synchronized QueryApi.Status nextPart() {
        long size = disk.size(result);
        byte[] part = disk.read(result, sent, (int) Math.min(PART_BYTES, size - sent));
        sent += part.length;
        return new QueryApi.Status(
                id,
                new QueryWorkerApi.Stage("downloading", (int) (100 * sent / Math.max(1, size))),
                Base64.getEncoder().encodeToString(part),
                sent == size);
    }

    /** Reads a result that describes a view or a model. */
    <T> T description(Class<T> type) {
        RemoteJobs.Handle remote = moved;
        byte[] json = remote == null
                ? disk.read(result, 0, (int) Math.min(disk.size(result), PART_BYTES))
                : Base64.getDecoder().decode(remote.last().data());
        Refusal.unless(
                json.length <= DESCRIPTION_BYTES_MAX,
                REFUSED,
                "The names of its columns and classes exceed " + Formats.bytes(DESCRIPTION_BYTES_MAX) + ".");
        return Json.decode(json, type);
    }

    long scratchBytes() {
        try {
            return disk.walk(data).stream()
                    .flatMap(file -> disk.find(file).stream())
                    .mapToLong(Disk.Found::size)
                    .sum();
        } catch (UncheckedIOException _) {
            // DuckDB has deleted a file meanwhile.
            return 0;
        }
    }

    void deleteFiles() {
        disk.delete(folder);
    }
}

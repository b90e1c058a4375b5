package meridian.sql;

import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import meridian.analysis.ModelCard;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.ResultTable;
import meridian.analysis.Task;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.server.Json;
import meridian.server.PipeRpc;
import meridian.server.Refusal;

/** Runs a worker in the test's process. Sources named "secret" can be read only through views. */
final class FakeNode implements AutoCloseable {
    final Map<String, QueryWorkerApi.ViewText> views = new ConcurrentHashMap<>();
    final Set<String> fetched = ConcurrentHashMap.newKeySet();
    final Path folder;
    final List<QueryWorkerApi.Export> exports = new CopyOnWriteArrayList<>();

    /** If set, an export has only the requested records. */
    volatile boolean narrows;

    private final Map<String, Path> files = new ConcurrentHashMap<>();
    private final Pipe requests = Pipe.open();
    private final Pipe responses = Pipe.open();
    private final PipeRpc worker = new PipeRpc(Channels.newOutputStream(requests.sink()));

    FakeNode() throws IOException {
        folder = Files.createTempDirectory("query");
        PipeRpc other = new PipeRpc(Channels.newOutputStream(responses.sink()));
        new QueryWorker(other);
        worker.handle(QueryWorkerApi.VIEW, view -> Objects.requireNonNull(views.get(view.name()), "There is no view."));
        worker.handle(
                QueryWorkerApi.LIST,
                source -> files.keySet().stream()
                        .filter(url -> url.startsWith(source.name()))
                        .sorted()
                        .toArray(String[]::new));
        worker.handle(QueryWorkerApi.FETCH, this::fetch);
        worker.handle(QueryWorkerApi.MODEL, this::fetch);
        worker.handle(QueryWorkerApi.EXPORT, export -> {
            exports.add(export);
            return narrows ? narrow(export) : fetch(export.source());
        });
        Thread.startVirtualThread(() -> other.serve(Channels.newInputStream(requests.source())));
        Thread.startVirtualThread(() -> worker.serve(Channels.newInputStream(responses.source())));
    }

    private String narrow(QueryWorkerApi.Export export) {
        try {
            List<String> lines = new ArrayList<>();
            for (String line : Files.readAllLines(Path.of(fetch(export.source())))) {
                JsonNode record = Json.read(line);
                if (Instant.parse(record.path("_timestamp").asText()).toEpochMilli() >= export.sinceMillis()
                        && export.partitions()
                                .contains(record.path("_partition").asLong())
                        && export.offsets().contains(record.path("_offset").asLong())
                        && export.keys().contains(Bytes.utf8(record.path("_key").asText()))) {
                    lines.add(line);
                }
            }
            return Files.write(Files.createTempFile(folder, "export", ""), lines)
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String fetch(QueryWorkerApi.Reference source) {
        if (source.name().contains("secret") && source.via().isEmpty()) {
            throw new Refusal(PERMISSION_DENIED, "Permission denied.");
        }
        fetched.add(source.name());
        return Objects.requireNonNull(files.get(source.name())).toString();
    }

    Path put(String name, String content) throws IOException {
        return put(name, Bytes.utf8(content).array());
    }

    Path put(String name, byte[] content) throws IOException {
        Path file = Files.write(Files.createTempFile(folder, "object", ""), content);
        files.put(name, file);
        return file;
    }

    /** Returns the file with the result. */
    Path run(Task task) throws IOException {
        Path job = Files.createTempDirectory(folder, "job");
        worker.call(
                        QueryWorkerApi.RUN,
                        new QueryWorkerApi.Run(
                                task,
                                job.resolve("data").toString(),
                                job.resolve("links").toString(),
                                256 << 20))
                .join();
        return job.resolve("data").resolve(QueryWorkerApi.RESULT);
    }

    ResultTable table(String sql, int rowsMax) throws IOException {
        return Json.MAPPER.readValue(
                run(new Task.Query(sql, Task.ResultFormat.TABLE, rowsMax)).toFile(), ResultTable.class);
    }

    /** With spaces between the values. */
    List<String> rows(String sql) throws IOException {
        return table(sql, 1000).rows().stream()
                .map(row -> row.stream().map(cell -> Objects.toString(cell)).collect(Collectors.joining(" ")))
                .toList();
    }

    String error(String sql) {
        return String.valueOf(
                assertThatThrownBy(() -> rows(sql)).rootCause().actual().getMessage());
    }

    /** Stores the model as "m". */
    ModelCard model(Task task) throws IOException {
        Path result = run(task);
        files.put("m", result.resolveSibling(QueryWorkerApi.MODEL_FILE));
        return Json.MAPPER.readValue(result.toFile(), ModelCard.class);
    }

    @Override
    public void close() throws IOException {
        requests.sink().close();
        responses.sink().close();
        Machine.disk().delete(folder);
    }
}

package meridian.query;

import static meridian.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.analysis.Task;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.command.ApiCall;
import meridian.command.ApiClient;
import meridian.command.ApiFailure;
import meridian.files.FilesComponent;
import meridian.flow.FlowComponent;
import meridian.kafka.KafkaComponent;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;

/** One node with the bucket "lake", and the workers of the launcher's build. */
final class Analysis implements AutoCloseable {
    private static final Path WORKERS = Path.of(
                    System.getProperty("meridian.workers", "../../target/builds/current/workers"))
            .toAbsolutePath();

    final TestCluster cluster;
    final ClusterCommands commands;

    /** @param settings the keys of the section {@code query} */
    Analysis(String settings) {
        cluster = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(List.of(new KafkaComponent(), new FilesComponent(), new FlowComponent(), new QueryComponent()))
                .settings("flow: {workers: '%s'}\nquery: {%s}".formatted(WORKERS, settings))
                .start();
        commands = new ClusterCommands(cluster);
        commands.done("files mb s3://lake");
    }

    /** @param sql the last word of the command */
    String done(String line, String sql) {
        return commands.pipe("secret\n", words(line, sql).toArray(String[]::new));
    }

    String fails(String line, String sql) {
        return commands.fails(words(line, sql));
    }

    private static List<String> words(String line, String last) {
        return Stream.concat(Stream.of(line.split(" ")), Stream.of(last)).toList();
    }

    /** As CSV, without the header. */
    List<String> rows(String sql) {
        return done("query --output csv", sql).lines().skip(1).toList();
    }

    void upload(String key, String content) {
        Path file = cluster.home().resolve("upload");
        Machine.disk().replace(file, Bytes.utf8(content).array());
        commands.done("files cp " + file + " s3://lake/" + key);
    }

    /** Returns the response, or an object with the message of the error. */
    <Q> JsonNode call(ApiCall<Q, ?> call, Q request, String token) {
        try {
            ApiClient api =
                    new ApiClient("127.0.0.1:" + cluster.port(0, "client"), Optional.empty(), Optional.of(token));
            return Json.tree(call.send(api, request, Duration.ofSeconds(30)));
        } catch (ApiFailure e) {
            return Json.object().put("error", e.getMessage());
        }
    }

    /** Starts a query that would take days, and returns its id once DuckDB runs it. */
    String startEndless(String source, String token) {
        String id = call(
                        QueryApi.RUN,
                        new QueryApi.Query(
                                "select sum(sleep_ms(1)::int) from range(999999999), " + source,
                                Task.ResultFormat.CSV,
                                0),
                        token)
                .path("id")
                .asText();
        await(
                "the query to run",
                () -> call(QueryApi.POLL, id, token),
                status -> status.at("/stage/name").asText().equals("running"));
        return id;
    }

    String awaitError(String id, String token) {
        return await("the query to fail", () -> call(QueryApi.POLL, id, token), status -> status.has("error"))
                .path("error")
                .asText();
    }

    List<ProcessHandle> workers() {
        String folder = cluster.dataFolder(0).resolve("query").toString();
        return ProcessHandle.current()
                .children()
                .filter(each -> each.info().commandLine().orElse("").contains(folder))
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}

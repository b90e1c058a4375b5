package meridian.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.command.ApiCall;
import meridian.command.ApiClient;
import meridian.component.Buckets;
import meridian.component.Component;
import meridian.files.FilesComponent;
import meridian.flow.FlowComponent;
import meridian.query.QueryComponent;
import meridian.server.Json;
import meridian.telemetry.api.Results;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;

/** A cluster with telemetry, whose workers run from the class path of the tests. */
final class Observed implements AutoCloseable {
    static final List<Component<?>> DEPENDENCIES =
            List.of(new FilesComponent(), new FlowComponent(), new QueryComponent());

    private static final Path WORKERS = assembleWorkers();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    final TestCluster cluster;
    final ClusterCommands commands;

    /** @param settings the keys of the section {@code telemetry} */
    Observed(int nodes, boolean hasWorkers, String settings) {
        cluster = TestCluster.ofSize(nodes)
                .with(ClusterCommands.REQUIRED)
                .with(DEPENDENCIES)
                .with(new TelemetryComponent())
                .settings(settings(hasWorkers, settings))
                .start();
        commands = new ClusterCommands(cluster);
    }

    static String settings(boolean hasWorkers, String more) {
        return "flow: {workers: '%s'}\ntelemetry: {flush-interval: 100ms, alert-interval: 200ms, %s}"
                .formatted(hasWorkers ? WORKERS : WORKERS.resolve("none"), more);
    }

    private static Path assembleWorkers() {
        Path folder = Path.of("target", "test-workers").toAbsolutePath();
        Disk disk = Machine.disk();
        byte[] classPath = Bytes.utf8(System.getProperty("java.class.path").replace(':', '\n'))
                .array();
        Bytes options = Bytes.wrap(disk.read(Path.of("../../workers/pipeline/src/main/launch/worker.options")))
                .concat(Bytes.utf8("-XX:TieredStopAtLevel=1\n"));
        disk.replace(Map.of(
                folder.resolve("class-path"),
                classPath,
                folder.resolve("query-class-path"),
                classPath,
                folder.resolve("worker.options"),
                options.array()));
        return folder;
    }

    Path file(String application, String sections) {
        Path file = cluster.home().resolve(application + ".app");
        Machine.disk()
                .replace(
                        file,
                        Bytes.utf8("name: " + application + "\n" + sections).array());
        return file;
    }

    void apply(String application, String sections) {
        commands.done("apply " + file(application, sections));
    }

    static String log(String body) {
        return "{\"resourceLogs\": [{\"scopeLogs\": [{\"logRecords\": [{\"body\": {\"stringValue\": \"%s\"}}]}]}]}"
                .formatted(body);
    }

    static String gauge(String name, int value) {
        return "{\"resourceMetrics\": [{\"scopeMetrics\": [{\"metrics\": [{\"name\": \"%s\", \"gauge\": {\"dataPoints\": [{\"asInt\": %d}]}}]}]}]}"
                .formatted(name, value);
    }

    /** Returns a request of the service "web" that has failed after two seconds. */
    static String failedSpan(String trace, String name) {
        long now = Machine.clock().unixNanos();
        return """
                {"resourceSpans": [{"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "web"}}]}, "scopeSpans": [{"spans": [
                  {"traceId": "%s", "spanId": "%016x", "name": "%s", "kind": 2, "startTimeUnixNano": "%d", "endTimeUnixNano": "%d", "status": {"code": 2}}]}]}]}""".formatted(trace, now, name, now - 2_000_000_000L, now);
    }

    /**
     * Returns the status and the body.
     *
     * @param headers each as {@code NAME: VALUE}
     */
    static String post(int grpcPort, String signal, String json, String... headers) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (grpcPort + 1) + "/v1/" + signal))
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .header("content-type", "application/json; charset=utf-8");
        Stream.of(headers).map(each -> each.split(": ", 2)).forEach(pair -> request.setHeader(pair[0], pair[1]));
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " " + response.body())
                .join();
    }

    String post(String signal, String json, String... headers) {
        return post(cluster.port(0, "telemetry"), signal, json, headers);
    }

    void send(String application, String signal, String json) {
        assertThat(post(signal, json, "meridian-application: " + application)).isEqualTo("200 {}");
    }

    /** @param token empty while access control is off */
    static <Q, R> R call(TestCluster cluster, int node, String token, ApiCall<Q, R> call, Object request) {
        ApiClient api = new ApiClient(
                "127.0.0.1:" + cluster.port(node, "client"),
                Optional.empty(),
                Optional.of(token.isEmpty() ? cluster.ownerSecret(node) : token));
        return call.send(api, Json.MAPPER.convertValue(request, call.request()), Duration.ofMinutes(1));
    }

    <Q, R> R call(ApiCall<Q, R> call, Object request) {
        return call(cluster, cluster.runningNodes().getFirst(), "", call, request);
    }

    List<String> logs(String application) {
        return Stream.of(call(TelemetryApi.LOGS, Map.of("name", application, "limit", 2000)))
                .map(Results.LogRecord::body)
                .toList();
    }

    List<String> objects(String application) {
        return cluster.node(0)
                .services()
                .use(Buckets.class)
                .list(Buckets.SYSTEM, Buckets.SYSTEM_TELEMETRY + application + "/", "", 1000);
    }

    List<ProcessHandle> workers() {
        return ProcessHandle.current()
                .children()
                .filter(each -> each.info()
                        .commandLine()
                        .filter(line ->
                                line.contains(cluster.dataFolder(0).toString()) && line.contains("telemetry-worker"))
                        .isPresent())
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}

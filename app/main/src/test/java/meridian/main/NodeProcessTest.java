package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.base.Machine;
import meridian.base.Version;
import meridian.node.NodeConfig;
import meridian.node.NodeProcess;
import meridian.server.AdminResponse;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A complete single node with all modules. */
@Tag("node")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class NodeProcessTest {
    private static final Duration STOP_MAX = Duration.ofSeconds(60);

    private final HttpClient client = HttpClient.newHttpClient();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final List<Running> running = new ArrayList<>();
    private final int port = FreePorts.take(3);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @AfterEach
    void stopAll() {
        running.forEach(Running::stop);
        client.close();
    }

    @Test
    void a_node_serves_its_status_and_stops_gracefully() throws Exception {
        Running node = start("");
        awaitHealth();

        assertThat(get("/health").body()).isEqualTo("{\"health\":\"true\"}\n");
        assertThat(json("/version").path("meridian").asText()).isEqualTo(Version.MERIDIAN);
        JsonNode status = json("/status");
        assertThat(status.path("id").asText()).isEqualTo("n1");
        assertThat(status.path("role").asText()).isEqualTo("leader");
        assertThat(status.path("pid").asLong())
                .isEqualTo(ProcessHandle.current().pid());
        assertThat(get("/metrics").body())
                .contains(
                        "# HELP meridian_raft_applied_index ",
                        "meridian_raft_leading 1.0",
                        "meridian_store_quota_bytes ",
                        "meridian_node_info{node=\"n1\"",
                        "meridian_raft_batch_seconds_bucket{le=\"0.1\"} ",
                        "jvm_memory_used_bytes")
                .containsPattern("meridian_raft_fsync_seconds_count [1-9]")
                .containsPattern("meridian_disk_free_bytes [1-9]")
                .containsPattern("process_open_fds [1-9]");
        HttpRequest asEtcdHasThem = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                .build();
        assertThat(client.send(asEtcdHasThem, BodyHandlers.ofString()).body())
                .contains("etcd_server_has_leader 1.0", "etcd_server_proposals_applied_total ")
                .containsPattern("process_resident_memory_bytes [1-9]");
        HttpResponse<String> cut = post("/links", "{\"to\":\"n2\",\"cut\":true}");
        assertThat(cut.statusCode()).isEqualTo(AdminResponse.FORBIDDEN);
        assertThat(cut.body()).contains("links.shaping-allowed is false");

        assertThat(node.stop()).isZero();
        assertThat(errors.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void a_node_recovers_its_data_after_a_restart() throws Exception {
        Running first = start("");
        awaitHealth();
        long before = json("/status").path("applied").asLong();
        first.stop();

        start("");
        awaitHealth();

        assertThat(json("/status").path("applied").asLong()).isGreaterThan(before);
        assertThat(json("/status").path("term").asLong()).isGreaterThan(1);
    }

    @Test
    void a_second_node_on_the_same_folder_does_not_start() throws Exception {
        start("");
        awaitHealth();

        assertThat(start("").result.join()).isEqualTo(1);
        assertThat(errors.toString(StandardCharsets.UTF_8)).contains("is in use by process");
    }

    @Test
    void a_node_whose_port_is_taken_reports_the_owner() throws IOException {
        try (ServerSocket _ = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(start("").result.join()).isEqualTo(1);
        }
        assertThat(errors.toString(StandardCharsets.UTF_8))
                .contains("peer.listen 127.0.0.1:" + (port + 1) + " is in use by process "
                        + ProcessHandle.current().pid());
    }

    @Test
    void a_corrupt_store_is_rejected_with_recovery_instructions() throws Exception {
        Running first = start("");
        awaitHealth();
        first.stop();
        Path active = folder.resolve("n1/store/active");
        byte[] content = Machine.disk().read(active);
        content[content.length / 2] ^= 1;
        Machine.disk().replace(active, content);

        assertThat(start("").result.join()).isEqualTo(1);
        assertThat(errors.toString(StandardCharsets.UTF_8))
                .contains("n1's data is damaged", active.toString(), "may be the only copy", "restore a backup");
    }

    @Test
    void a_node_that_waits_for_the_others_can_be_stopped() {
        Running waiting = start("""
                cluster:
                  members:
                    - {id: n1, peer: "127.0.0.1:%d", client: "http://127.0.0.1:%d", metrics: "http://127.0.0.1:%d"}
                    - {id: n2, peer: "127.0.0.1:1", client: "http://127.0.0.1:2", metrics: "http://127.0.0.1:3"}
                """.formatted(port + 1, port, port + 2));

        assertThat(waiting.stop()).isZero();
    }

    @Test
    void a_gateway_that_cannot_start_does_not_stop_the_node() throws Exception {
        int free = FreePorts.take(1);
        String gateway = """
                listeners: {web: {address: "127.0.0.1:%d"}}
                services: {app: {endpoints: ["127.0.0.1:1"]}}
                routes: [{service: app}]
                """.formatted(free);
        Running first = start("");
        awaitHealth();
        put("gateway", gateway + "access-log: {file: identity.json/no-folder.log}");
        first.stop();

        Running node = start("edge: {key: gateway}");
        awaitHealth();
        put("gateway", gateway);

        while (status("http://127.0.0.1:" + free) == 0) {
            assertThat(node.result).isNotDone();
        }
        assertThat(node.stop()).isZero();
    }

    private Running start(String more) {
        String yaml = """
                client: {listen: "127.0.0.1:%d"}
                peer: {listen: "127.0.0.1:%d"}
                metrics: {listen: "127.0.0.1:%d"}
                node: {data: n1}
                """.formatted(port, port + 1, port + 2);
        Running started = Running.start(
                NodeConfig.read(yaml + more, folder, Components.ALL),
                new PrintStream(errors, true, StandardCharsets.UTF_8));
        running.add(started);
        return started;
    }

    /** The endpoint itself waits for a leader; until it is up, connections are refused. */
    private void awaitHealth() throws Exception {
        while (status("http://127.0.0.1:" + (port + 2) + "/health") != AdminResponse.OK) {
            assertThat(running.getLast().result)
                    .as(() -> errors.toString(StandardCharsets.UTF_8))
                    .isNotDone();
        }
    }

    /** 0 if the connection is refused. */
    private int status(String url) throws IOException, InterruptedException {
        try {
            return client.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.discarding())
                    .statusCode();
        } catch (ConnectException e) {
            Thread.onSpinWait();
            return 0;
        }
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(uri(path))
                        .headers("Content-Type", "application/json", "X-Meridian-Console", "1")
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    /** Puts a key through etcd's HTTP API. */
    private void put(String key, String value) throws IOException, InterruptedException {
        String body = "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64(key), base64(value));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/put"))
                .POST(BodyPublishers.ofString(body))
                .build();
        assertThat(client.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(AdminResponse.OK);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private JsonNode json(String path) throws IOException, InterruptedException {
        return new ObjectMapper().readTree(get(path).body());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + (port + 2) + path);
    }

    /** A node on its own thread, with its future exit code. */
    private record Running(CompletableFuture<NodeProcess> process, CompletableFuture<Integer> result) {
        static Running start(NodeConfig config, PrintStream errors) {
            Running running = new Running(new CompletableFuture<>(), new CompletableFuture<>());
            Thread.ofPlatform().start(() -> {
                NodeProcess process = new NodeProcess(config, errors, false);
                running.process.complete(process);
                running.result.complete(process.run());
            });
            return running;
        }

        int stop() {
            process.join().stop();
            return result.orTimeout(STOP_MAX.toSeconds(), TimeUnit.SECONDS).join();
        }
    }
}

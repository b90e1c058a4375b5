package meridian.chaos.load.autoscale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.api.ResourceClient;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.TargetKind;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.StoreClient;
import meridian.chaos.load.Workload;
import meridian.chaos.load.WorkloadContext;
import meridian.command.ClusterConnection;
import meridian.command.HttpJson;
import meridian.server.Json;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;

/**
 * Two targets in one region follow a load that alternates between nothing and far too much. One runs processes that have a
 * child, and the other calls a webhook that never reports the wanted size, so that its controller acts in each round.
 */
public final class AutoscaleWorkload implements Workload {
    private static final int PORT = FreePorts.take(1);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PHASE_SECONDS = 7;
    private static final String POLICY = """
            regions: [eu]
            min: %d
            max: %d
            interval: 500ms
            window: 100ms
            scale-down: {stabilization: 0s, period: 1s}
            signals: {promql: {endpoint: chaos, query: load, target: 1}}
            """.formatted(AutoscaleChecker.MIN, AutoscaleChecker.MAX);

    private final WorkloadContext stage;
    private final HttpServer server;

    /** The argument of {@code sleep}, by which this run's processes are recognized. */
    private final String marker = "3600." + ProcessHandle.current().pid();

    private final Set<String> nodes = new HashSet<>();
    private final Set<String> reachable = ConcurrentHashMap.newKeySet();
    private final Queue<AutoscaleChecker.Census> censuses = new ConcurrentLinkedQueue<>();
    private final Queue<AutoscaleChecker.Call> calls = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean over;

    public AutoscaleWorkload(WorkloadContext stage) {
        this.stage = stage;

        try {
            server = HttpServer.create(new InetSocketAddress(stage.ownAddress(), PORT), 0, "/", this::serve);
        } catch (IOException e) {
            throw new ChaosFailure("Failed to start the webhook's receiver: " + e.getMessage(), e);
        }
        server.setExecutor(Thread::startVirtualThread);
    }

    /** These settings enable the process driver, so only runs with this workload use them. */
    public static String settings(String harness) {
        return "autoscale: {process: {enabled: true}, endpoints: {chaos: {url: 'http://" + harness + ":" + PORT
                + "/'}}}\ncluster: {dead-after: 3s}\n";
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Duration now = stage.timeline().now();
            if (exchange.getRequestMethod().equals("POST")) {
                JsonNode call = Json.MAPPER.readTree(exchange.getRequestBody());
                calls.add(new AutoscaleChecker.Call(
                        now,
                        call.path("controller").asText(),
                        call.path("token").asLong(),
                        call.path("replicas").asInt()));
            }
            String load = now.toSeconds() / PHASE_SECONDS % 2 == 0 ? "0" : "100";
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, 0);
            Json.MAPPER.writeValue(
                    exchange.getResponseBody(),
                    Map.of("replicas", 0, "data", Map.of("resultType", "scalar", "result", List.of(0, load))));
        }
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        server.start();
        for (Endpoint node : stage.endpoints()) {
            if (page(node, "/status", TIMEOUT).path("region").asText().equals("eu")) {
                nodes.add(node.node().name());
                repeat(() -> probe(node));
            }
        }
        apply(POLICY + "name: machines\nwebhook: {endpoint: chaos}");
        apply(POLICY + "name: workers\nprocess: {health: none, command: [sh, -c, 'sleep " + marker + " & wait']}");
        Await.until(
                "the first instances run", TIMEOUT, () -> census().instances().size() >= AutoscaleChecker.MIN);
        repeat(() -> censuses.add(census()));
    }

    private void apply(String file) {
        send(cluster -> ScaleApi.APPLY.send(cluster, new ScaleApi.File(file, null, null)));
    }

    private void send(Consumer<ClusterConnection> request) {
        Endpoint node = stage.endpoints().getFirst();
        try (StoreClient client = new StoreClient(node)) {
            request.accept(new ClusterConnection(client.channel(), TIMEOUT).with(node.ownerSecret()));
        }
    }

    private void repeat(Runnable step) {
        threads.add(Thread.ofVirtual().start(() -> {
            while (!over) {
                step.run();
                Threads.sleep(INTERVAL);
            }
        }));
    }

    private static JsonNode page(Endpoint node, String path, Duration timeout) {
        return HttpJson.get("http://" + node.port("metrics") + path, timeout).orElse(MissingNode.getInstance());
    }

    private void probe(Endpoint node) {
        if (page(node, "/health", HEALTH_TIMEOUT).path("health").asBoolean()) {
            reachable.add(node.node().name());
        } else {
            reachable.remove(node.node().name());
        }
    }

    private AutoscaleChecker.Census census() {
        List<ProcessHandle> children = ProcessHandle.allProcesses()
                .filter(each -> each.info().commandLine().orElse("").endsWith("sleep " + marker))
                .toList();
        return new AutoscaleChecker.Census(
                stage.timeline().now(),
                Set.copyOf(reachable),
                children.stream().flatMap(AutoscaleWorkload::nodeOf).toList(),
                children.stream()
                        .filter(each -> !each.parent()
                                .flatMap(ProcessHandle::parent)
                                .flatMap(node -> node.info().command())
                                .orElse("")
                                .endsWith("/java"))
                        .map(ProcessHandle::pid)
                        .collect(Collectors.toSet()));
    }

    /** Empty if it has exited. */
    private static Stream<String> nodeOf(ProcessHandle process) {
        try {
            return Stream.of(Files.readString(Path.of("/proc/" + process.pid() + "/environ"))
                            .split("\0", -1))
                    .filter(variable -> variable.startsWith("NODE="))
                    .map(variable -> variable.substring("NODE=".length()));
        } catch (IOException _) {
            return Stream.empty();
        }
    }

    /** Lets the size be checked against both limits between two faults. */
    @Override
    public Duration quietTime() {
        return Duration.ofSeconds(PHASE_SECONDS + 1);
    }

    @Override
    public void stop() {
        over = true;
        Threads.join(threads);
    }

    @Override
    public Count count() {
        return new Count(calls.size(), 0);
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        List<Finding> findings =
                new ArrayList<>(new AutoscaleChecker(nodes, List.copyOf(censuses), List.copyOf(calls)).check());
        List.of("machines", "workers")
                .forEach(target -> send(cluster -> new ResourceClient<>(TargetKind.KIND, cluster).delete(target)));
        findings.add(Finding.of(
                "no process outlives its target",
                () -> Await.until(
                        "all have exited", TIMEOUT, () -> census().instances().isEmpty())));
        return findings;
    }

    @Override
    public void save(Path folder) {
        Folders.write(folder.resolve(name() + ".txt"), Finding.lines(censuses) + Finding.lines(calls));
    }

    @Override
    public void close() {
        over = true;
        server.stop(0);
    }
}

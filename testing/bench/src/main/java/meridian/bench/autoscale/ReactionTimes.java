package meridian.bench.autoscale;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;
import meridian.bench.report.Spread;
import meridian.bench.report.Table;

/** Measures how soon three real nodes start an instance of a Python server: from zero, and when the load triples. */
record ReactionTimes(HttpClient http, Path folder, Address gateway) {
    private static final int ROUNDS = 7;
    private static final int WARM_UP_ROUNDS = 2;
    private static final int BASE_RATE = 40;
    private static final int PORTS = 130;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Records when it was started, and when it listens. */
    private static final String APP = """
            date +%s%3N >>started
            exec python3 -c '
            import http.server as h, os, time
            server = h.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), h.SimpleHTTPRequestHandler)
            print(int(time.time() * 1000), file=open("listening", "a"), flush=True)
            server.serve_forever()' 2>/dev/null
            """;

    static Table measure() throws IOException, InterruptedException {
        try (Cleanup cleanup = Cleanup.atExit();
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            Path folder = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
            cleanup.later(() -> Folders.delete(folder));
            List<Address> ports = FreePorts.findPattern(
                    IntStream.rangeClosed(0, PORTS).boxed().toList());
            ReactionTimes times = new ReactionTimes(http, folder, ports.getLast());
            cleanup.later(() -> times.command("down"));
            times.start(ports.getFirst().port());
            return times.rounds();
        }
    }

    /** The only folder in which the application may write. */
    private Path app() {
        return folder.resolve("app");
    }

    private void start(int basePort) throws IOException {
        Files.createDirectory(app());
        Folders.write(app().resolve("app.sh"), APP);
        Path settings = Folders.write(
                folder.resolve("settings.yaml"), "{edge: {key: gateway}, autoscale: {process: {enabled: true}}}");
        command("up", "--base-port=" + basePort, "--config=" + settings);
        command(
                "kv",
                "put",
                "gateway",
                "{listeners: {web: {address: '" + gateway
                        + "', reuse-port: true}}, services: {app: {discover: {by: registry, name: app}}}, routes: [{service: app}]}");
        command(
                "scale",
                "apply",
                Folders.write(folder.resolve("app.yaml"), """
                {name: app, min: 0, max: 3, idle-timeout: 1s, scale-down: {stabilization: 1s},
                 process: {command: [sh, app.sh], directory: '%s', sandbox: {write: ['%<s']}},
                 signals: {rate: {service: app, target: 50}}}
                """.formatted(app())).toString());
    }

    private Table rounds() throws IOException, InterruptedException {
        List<Double> own = new ArrayList<>();
        List<Double> added = new ArrayList<>();
        List<Double> rise = new ArrayList<>();
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            // Until it has scaled to zero, and the average has decayed.
            LockSupport.parkNanos(
                    Duration.ofMillis(15_000 + Machine.randomness().nextInt(500))
                            .toNanos());
            long requested = now();
            requireSuccess(http.send(request(), HttpResponse.BodyHandlers.discarding()));
            long latency = now() - requested;
            long startTime = firstAfter("listening", requested) - firstAfter("started", requested);
            send(BASE_RATE, 10);
            long tripled = now();
            send(3 * BASE_RATE, 4);
            if (round >= 0) {
                own.add((double) startTime);
                added.add((double) (latency - startTime));
                rise.add((double) (firstAfter("started", tripled) - tripled));
            }
        }
        Table table = new Table("ms", "median (min – max)");
        table.add("the application's own start", Spread.format("%.0f", own));
        table.add("first request from zero, beyond that", Spread.format("%.0f", added));
        table.add("from a tripled load to the start of an instance", Spread.format("%.0f", rise));
        return table;
    }

    private void send(int perSecond, int seconds) {
        long begun = Machine.ticker().nanos();
        List<CompletableFuture<?>> responses = new ArrayList<>();
        for (int i = 1; i <= perSecond * seconds; i++) {
            responses.add(http.sendAsync(request(), HttpResponse.BodyHandlers.discarding())
                    .thenAccept(ReactionTimes::requireSuccess));
            LockSupport.parkNanos(begun
                    + TimeUnit.SECONDS.toNanos(i) / perSecond
                    - Machine.ticker().nanos());
        }
        responses.forEach(CompletableFuture::join);
    }

    private HttpRequest request() {
        return HttpRequest.newBuilder(URI.create("http://" + gateway + "/app.sh"))
                .timeout(TIMEOUT)
                .build();
    }

    private static void requireSuccess(HttpResponse<?> response) {
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw new BenchFailure("A request got status " + response.statusCode() + ".");
        }
    }

    private long firstAfter(String file, long millis) throws IOException {
        return Files.readAllLines(app().resolve(file)).stream()
                .mapToLong(Long::parseLong)
                .filter(time -> time >= millis)
                .min()
                .orElseThrow(() -> new BenchFailure("No instance was started."));
    }

    private static long now() {
        return Machine.clock().unixMillis();
    }

    private void command(String... words) {
        List<String> line = new ArrayList<>(List.of(words));
        line.addFirst(EtcdCommand.home().resolve("meridian").toString());
        line.add("--data=" + folder.resolve("data"));
        try (ChildProcess process = ChildProcess.start(line, _ -> true, Map.of(), folder.resolve("command.log"))) {
            process.awaitSuccess(TIMEOUT);
        }
    }
}

package meridian.chaos.load.cdn;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Reply;
import meridian.chaos.load.StoreClient;
import meridian.chaos.load.Workload;
import meridian.chaos.load.Workload.Count;
import meridian.chaos.load.WorkloadContext;
import meridian.command.HttpJson;
import meridian.testkit.Await;
import meridian.testkit.KeyValueModel;
import meridian.testkit.SeededRandomness;

/**
 * Objects that would be cached for a day change at an origin in one region, and are then purged by URL, prefix or tag
 * through any node. Readers request them from all nodes. The origin is slow, so that responses are in flight during
 * purges.
 */
public final class CdnWorkload implements Workload {
    public static final String CONFIG_KEY = "gateway-of-the-cdn-workload";

    private static final String TOKEN = "token-of-the-cdn-workload";
    /** Of a gateway on a host of its own. Those that share a machine have any port. */
    private static final int PORT = 8080;

    private static final int OBJECTS = 6;
    private static final int READERS_PER_NODE = 2;
    private static final int REPEATS = 1_000;
    private static final Duration ORIGIN_DELAY = Duration.ofMillis(30);
    private static final Duration BETWEEN_READS = Duration.ofMillis(10);
    private static final int BETWEEN_PURGES_MILLIS_MAX = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration READY_MAX = Duration.ofMinutes(1);

    private final WorkloadContext stage;
    private final boolean sharesMachine;
    private final HttpServer origin;
    private final Map<String, Versions> objects = new LinkedHashMap<>();
    private final Map<Endpoint, HttpClient> clients = new ConcurrentHashMap<>();
    private final Queue<CdnChecker.Read> reads = new ConcurrentLinkedQueue<>();
    private final AtomicLong purges = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isOver;

    /** The version at the origin, and the one before the last acknowledged purge. */
    private record Versions(AtomicLong current, AtomicLong purged) {}

    public CdnWorkload(WorkloadContext stage) {
        this.stage = stage;
        Stream.concat(Stream.of(CdnChecker.CANARY), IntStream.range(0, OBJECTS).mapToObj(number -> "object" + number))
                .forEach(name -> objects.put(name, new Versions(new AtomicLong(), new AtomicLong())));
        Address node = stage.endpoints().getFirst().address();
        this.sharesMachine = node.isLoopback();
        try {
            origin = HttpServer.create(new InetSocketAddress(stage.ownAddress(), 0), 0, "/", this::serve);
        } catch (IOException e) {
            throw new ChaosFailure("Cannot start the origin: " + e.getMessage(), e);
        }
        origin.setExecutor(Thread::startVirtualThread);
    }

    private Versions versions(String object) {
        return Objects.requireNonNull(objects.get(object));
    }

    private static String body(String object, long version) {
        return (version + " " + object + "\n").repeat(REPEATS);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String object = exchange.getRequestURI().getPath().split("/", -1)[1];
            byte[] body = body(object, versions(object).current.get()).getBytes(StandardCharsets.UTF_8);
            Threads.sleep(ORIGIN_DELAY);
            exchange.getResponseHeaders().add("Cache-Control", "max-age=86400");
            exchange.getResponseHeaders().add("Surrogate-Key", object);
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        origin.start();
        Bytes config = Bytes.utf8("""
                listeners: {web: {address: "%s"}}
                services: {origin: {endpoints: ["%s:%d region us"]}}
                routes: [{service: origin, cache: true}]
                cache: {disk: 32MiB, purge-token: %s}
                """.formatted(
                        sharesMachine ? "127.0.0.1:0" : "0.0.0.0:" + PORT,
                        origin.getAddress().getHostString(),
                        origin.getAddress().getPort(),
                        TOKEN));
        try (StoreClient client = new StoreClient(stage.endpoints().getFirst())) {
            Await.until(
                    "the gateways are configured",
                    READY_MAX,
                    () -> client.request(new KeyValueModel.Input.Put(Bytes.utf8(CONFIG_KEY), config), TIMEOUT)
                            instanceof Reply.Responded);
        }
        for (String object : objects.keySet()) {
            repeat(randomness -> change(object, randomness));
        }
        for (Endpoint node : stage.endpoints()) {
            IntStream.range(0, READERS_PER_NODE)
                    .forEach(_ -> repeat(randomness -> read(node, randomness.pick(List.copyOf(objects.keySet())))));
        }
    }

    private void repeat(Consumer<SeededRandomness> step) {
        SeededRandomness randomness = stage.randomness().fork();
        threads.add(Thread.ofVirtual().start(() -> {
            while (!isOver) {
                step.accept(randomness);
            }
        }));
    }

    private void change(String object, SeededRandomness randomness) {
        stage.think(Duration.ofMillis(randomness.nextInt(BETWEEN_PURGES_MILLIS_MAX)));
        long version = versions(object).current.incrementAndGet();
        if (object.equals(CdnChecker.CANARY)) {
            versions(object).purged.set(version);
        } else if (purge(object, randomness)) {
            versions(object).purged.set(version);
            purges.incrementAndGet();
        }
    }

    private boolean purge(String object, SeededRandomness randomness) {
        String how = randomness.pick(List.of("/" + object + "/content", "/" + object + "/*", "/"));
        HttpRequest.Builder request = HttpRequest.newBuilder()
                .method("PURGE", HttpRequest.BodyPublishers.noBody())
                .header("Authorization", "Bearer " + TOKEN)
                .header(how.equals("/") ? "Surrogate-Key" : "X-Object", object);
        return send(randomness.pick(stage.endpoints()), how, request).isPresent();
    }

    private void read(Endpoint node, String object) {
        stage.think(BETWEEN_READS);
        long purged = versions(object).purged.get();
        send(node, "/" + object + "/content", HttpRequest.newBuilder())
                .ifPresent(response -> reads.add(new CdnChecker.Read(
                        stage.timeline().now(),
                        node.node().name(),
                        object,
                        purged,
                        version(object, response.body()),
                        response.headers().firstValue("Cache-Status").orElse(""))));
    }

    private static long version(String object, String body) {
        String first = body.split(" ", 2)[0];
        return first.matches("\\d{1,18}") && body.equals(body(object, Long.parseLong(first)))
                ? Long.parseLong(first)
                : -1;
    }

    /** Each round has its own, since the caches still hold the higher versions of the previous one. */
    private String host() {
        return stage.everything().replace("/", "");
    }

    /** Empty unless the status is 200. */
    private Optional<HttpResponse<String>> send(Endpoint node, String path, HttpRequest.Builder request) {
        try {
            // The gateway is addressed as a proxy, so that all nodes get the same host.
            HttpResponse<String> response = clientOf(node)
                    .sendAsync(
                            request.uri(URI.create("http://" + host() + path)).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            if (response.statusCode() == HttpURLConnection.HTTP_OK) {
                return Optional.of(response);
            }
        } catch (CompletionException | NoSuchElementException _) {
            // A restarted node has another port.
            Optional.ofNullable(clients.remove(node)).ifPresent(HttpClient::shutdown);
        }
        failures.incrementAndGet();
        return Optional.empty();
    }

    /** @throws NoSuchElementException if the node's gateway does not run */
    private HttpClient clientOf(Endpoint node) {
        return clients.computeIfAbsent(node, _ -> {
            int port = !sharesMachine
                    ? PORT
                    : HttpJson.get("http://" + node.port("metrics") + "/api/edge/status", TIMEOUT)
                            .orElseThrow()
                            .at("/listeners/web")
                            .asInt();
            return HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(ProxySelector.of(new InetSocketAddress(
                            InetAddress.ofLiteral(node.address().host()), port)))
                    .build();
        });
    }

    @Override
    public void stop() {
        isOver = true;
        Threads.join(threads);
    }

    @Override
    public Count count() {
        return new Count(reads.size() + purges.get(), failures.get());
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return CdnChecker.check(reads, purges.get());
    }

    @Override
    public void save(Path folder) {
        Folders.write(folder.resolve(name() + ".txt"), Finding.lines(reads));
    }

    @Override
    public void close() {
        isOver = true;
        origin.stop(0);
        clients.values().forEach(HttpClient::shutdownNow);
    }
}

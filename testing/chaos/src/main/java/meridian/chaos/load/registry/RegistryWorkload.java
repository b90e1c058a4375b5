package meridian.chaos.load.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Bytes;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Workload;
import meridian.chaos.load.WorkloadContext;
import meridian.command.HttpJson;
import meridian.server.Json;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import meridian.testkit.SeededRandomness;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * Instances with HTTP checks are registered at every node. Some run throughout, and others end one after another. All nodes
 * are asked for them by DNS and HTTP, and for the members that they consider dead.
 */
public final class RegistryWorkload implements Workload {
    private static final Duration BETWEEN_LOOKUPS = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READY_MAX = Duration.ofMinutes(1);
    private static final Duration WITHOUT_FAULT = Duration.ofSeconds(6);
    private static final List<String> REGIONS = List.of("eu", "us", "ap");

    private final WorkloadContext stage;
    private final String service;
    private final Optional<SSLSocketFactory> tls;
    private final Map<Integer, HttpServer> running = new ConcurrentHashMap<>();
    private final Set<Integer> healthy = new TreeSet<>();
    private final Map<Integer, Duration> ended = new ConcurrentHashMap<>();
    private final Queue<RegistryChecker.Lookup> lookups = new ConcurrentLinkedQueue<>();
    private final Queue<RegistryChecker.Verdict> verdicts = new ConcurrentLinkedQueue<>();
    private final AtomicLong failures = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isOver;

    private interface Step {
        void run() throws IOException;
    }

    public RegistryWorkload(WorkloadContext stage) {
        this.stage = stage;
        this.service = stage.everything().replace("/", "");
        this.tls = stage.endpoints().getFirst().tls();
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        for (Endpoint node : stage.endpoints()) {
            HttpServer instance = launch();
            healthy.add(instance.getAddress().getPort());
            Await.until("an instance is registered", READY_MAX, () -> attempt(() -> register(instance, node)));
        }
        for (Endpoint node : stage.endpoints()) {
            Await.until(
                    "the node has all instances",
                    READY_MAX,
                    () -> attempt(() -> http(node, "catalog/services?consistent", "")));
            SeededRandomness randomness = stage.randomness().fork();
            repeat(stage.thinkTime(BETWEEN_LOOKUPS), () -> lookUpByHttp(node));
            repeat(stage.thinkTime(BETWEEN_LOOKUPS), () -> lookUpByDns(node));
            repeat(RegistryChecker.INTERVAL, () -> askForVerdicts(node));
            repeat(
                    stage.probeInterval(RegistryChecker.INTERVAL),
                    () -> runBriefly(node, randomness.between(RegistryChecker.INTERVAL, TIMEOUT)));
        }
    }

    /** Leaves time between two faults, in which the detection must meet its bound. */
    @Override
    public Duration quietTime() {
        return RegistryChecker.RECOVERY.plus(WITHOUT_FAULT);
    }

    private void repeat(Duration pause, Step step) {
        threads.add(Thread.ofVirtual().start(() -> {
            while (!isOver) {
                attempt(step);
                Threads.sleep(pause);
            }
        }));
    }

    private boolean attempt(Step step) {
        try {
            step.run();
            return true;
        } catch (IOException _) {
            failures.incrementAndGet();
            return false;
        }
    }

    private HttpServer launch() {
        try {
            HttpServer server = HttpServer.create(
                    new InetSocketAddress(stage.ownAddress(), FreePorts.take(1)), 0, "/", exchange -> {
                        exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, -1);
                        exchange.close();
                    });
            server.setExecutor(Thread::startVirtualThread);
            server.start();
            running.put(server.getAddress().getPort(), server);
            return server;
        } catch (IOException e) {
            throw new ChaosFailure("Cannot start an instance: " + e.getMessage(), e);
        }
    }

    private void register(HttpServer instance, Endpoint node) throws IOException {
        http(node, "agent/service/register", """
            {"Name": "%s", "ID": "%1$s-%3$d", "Address": "%2$s", "Port": %3$d, "Check": {"HTTP": "http://%2$s:%3$d/",
             "Interval": "%4$ds", "Timeout": "2s", "Status": "passing", "DeregisterCriticalServiceAfter": "20s"}}
            """.formatted(
                        service,
                        instance.getAddress().getHostString(),
                        instance.getAddress().getPort(),
                        RegistryChecker.INTERVAL.toSeconds()));
    }

    private void runBriefly(Endpoint node, Duration life) throws IOException {
        HttpServer instance = launch();
        int port = instance.getAddress().getPort();
        try {
            register(instance, node);
            Threads.sleep(life);
        } finally {
            instance.stop(0);
            running.remove(port);
        }
        ended.put(port, stage.timeline().now());
    }

    private void lookUpByHttp(Endpoint node) throws IOException {
        Duration sent = stage.timeline().now();
        JsonNode entries = http(node, "health/service/" + service + "?dc=*&passing", "");
        lookups.add(new RegistryChecker.Lookup(
                sent,
                node.node() + " http",
                entries.valueStream()
                        .map(each -> each.at("/Service/Port").asInt())
                        .collect(Collectors.toSet())));
    }

    private void lookUpByDns(Endpoint node) throws IOException {
        Duration sent = stage.timeline().now();
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(
                InetAddress.ofLiteral(node.port("dns").host()), node.port("dns").port()));
        resolver.setTimeout(TIMEOUT);
        Set<Integer> listed = new TreeSet<>();
        for (String region : REGIONS) {
            Message response = resolver.send(Message.newQuery(Record.newRecord(
                    Name.fromString(service + ".service." + region + ".consul."), Type.SRV, DClass.IN)));
            if (response.getRcode() == Rcode.SERVFAIL) {
                throw new IOException("SERVFAIL");
            }
            response.getSection(Section.ANSWER).forEach(each -> listed.add(((SRVRecord) each).getPort()));
        }
        lookups.add(new RegistryChecker.Lookup(sent, node.node() + " dns", listed));
    }

    private void askForVerdicts(Endpoint node) {
        HttpJson.get("http://" + node.port("metrics") + "/status", TIMEOUT)
                .ifPresent(status -> status.required("sees").forEachEntry((member, seen) -> {
                    if (seen.path("liveness").asText().equals("dead")) {
                        verdicts.add(new RegistryChecker.Verdict(
                                stage.timeline().now(), node.node().name(), member));
                    }
                }));
    }

    /** A PUT if there is a body. */
    private JsonNode http(Endpoint node, String path, String body) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create((tls.isPresent() ? "https://" : "http://") + node.port("registry") + "/v1/" + path)
                        .toURL()
                        .openConnection();
        tls.ifPresent(sockets -> ((HttpsURLConnection) connection).setSSLSocketFactory(sockets));
        connection.setConnectTimeout((int) TIMEOUT.toMillis());
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        if (!body.isEmpty()) {
            connection.setRequestMethod("PUT");
            connection.setDoOutput(true);
            connection.getOutputStream().write(Bytes.utf8(body).array());
        }
        try (InputStream response = connection.getInputStream()) {
            return Json.read(Bytes.wrap(response.readAllBytes()).toUtf8());
        }
    }

    @Override
    public void stop() {

        isOver = true;
        Threads.join(threads);
    }

    @Override
    public Workload.Count count() {
        return new Workload.Count(lookups.size(), failures.get());
    }

    private RegistryChecker checker() {
        return new RegistryChecker(
                healthy,
                ended,
                List.copyOf(lookups),
                List.copyOf(verdicts),
                stage.timeline().troubles());
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return checker().check();
    }

    @Override
    public void save(Path folder) {
        Folders.write(
                folder.resolve(name() + ".txt"),
                "ms until removal, between faults: %s\nduring faults: %s\nhealthy: %s\nended: %s\n%s%s"
                        .formatted(
                                checker().delays(false).summaryStatistics(),
                                checker().delays(true).summaryStatistics(),
                                healthy,
                                ended,
                                Finding.lines(verdicts),
                                Finding.lines(lookups)));
    }

    @Override
    public void close() {
        isOver = true;
        running.values().forEach(server -> server.stop(0));
    }
}

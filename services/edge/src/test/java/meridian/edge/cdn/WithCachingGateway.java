package meridian.edge.cdn;

import static meridian.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.base.Machine;
import meridian.edge.Gateway;
import meridian.edge.GatewayConfig;
import meridian.edge.GatewayContext;
import meridian.server.Metrics;
import meridian.server.config.ConfigFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standalone gateway in front of a scripted origin, with a clock that moves only when a test moves it. */
@Tag("node")
@Timeout(120)
abstract class WithCachingGateway {
    static final String TOKEN = "0123456789abcdef";
    static final String FRESH = "Cache-Control: max-age=60";

    @TempDir
    Path folder;

    ScriptedOrigin origin;
    RawClient client;
    Gateway gateway;
    Disk disk = Machine.disk();

    private final AtomicLong now =
            new AtomicLong(Instant.parse("2030-01-01T00:00:00Z").toEpochMilli());
    private Metrics metrics;

    @BeforeEach
    void startOrigin() throws IOException {
        origin = new ScriptedOrigin();
    }

    @AfterEach
    void stopAll() throws IOException {
        stop();
        origin.close();
    }

    void start() {
        start("true");
    }

    void start(String policy) {
        start(policy, "");
    }

    /** @param limits further keys of the top-level {@code cache} */
    void start(String policy, String limits) {
        startWith(config("[{service: origin, cache: %s}]".formatted(policy), limits));
    }

    GatewayConfig config(String routes, String limits) {
        return ConfigFile.read("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {origin: {endpoints: ["%s"], retries: {attempts-max: 1}}}
                routes: %s
                cache: {purge-token: %s, %s}
                """.formatted(origin.address(), routes, TOKEN, limits), folder, GatewayConfig::read);
    }

    void startWith(GatewayConfig config) {
        Environment ports = new Environment(now::get, Machine.ticker(), Machine.randomness(), disk);
        metrics = new Metrics(ports.ticker());
        gateway = Gateway.start(
                config,
                new GatewayContext(
                        ports,
                        Map.of(),
                        metrics,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
        client = new RawClient(gateway.address("web").getPort());
    }

    void stop() {
        if (gateway != null) {
            gateway.close();
            metrics.close();
            gateway = null;
        }
    }

    void setClock(Instant time) {
        now.set(time.toEpochMilli());
    }

    void advance(long seconds) {
        now.addAndGet(seconds * 1_000);
    }

    Message purge(String uri, String... headers) {
        return client.send(
                "PURGE",
                uri,
                "",
                Stream.concat(Stream.of("Authorization: Bearer " + TOKEN), Stream.of(headers))
                        .toArray(String[]::new));
    }

    /** @param series a metric's name and labels, as Prometheus gets them */
    double metric(String series) {
        return metrics.scrape()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    void awaitOnDisk(int objects) {
        await((double) objects, () -> metric("meridian_edge_cache_objects{tier=\"disk\"}"));
    }

    void awaitRequestsInFlight(long count) {
        await(count, gateway::underWay);
    }

    /** Incompressible, and the same for the same arguments. */
    static byte[] content(int length, long seed) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }
}

package meridian.edge.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import meridian.base.Machine;
import meridian.edge.Gateway;
import meridian.edge.GatewayConfig;
import meridian.edge.GatewayContext;
import meridian.server.config.ConfigFile;
import meridian.testkit.NoLeaks;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients under load with fault injection. {@code -Dedge.faults.seconds} sets the duration, and {@code
 * -Dedge.faults.seed} the seed.
 */
@Tag("node")
@ExtendWith(NoLeaks.class)
@Isolated
class FaultsTest {
    private static final Duration LENGTH = Duration.ofSeconds(Integer.getInteger("edge.faults.seconds", 5));
    private static final long SEED = Long.getLong("edge.faults.seed", 1);
    private static final int PLAIN_CLIENTS = 8;
    private static final int STREAM_CLIENTS = 4;
    private static final int SWAPS = 100;
    private static final int SWAPS_PER_CERTIFICATE = 20;
    private static final Logger LOG = LoggerFactory.getLogger(FaultsTest.class);

    /** More than all attempts together may take, on a machine that is busy with other things. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Testimony testimony = new Testimony(Machine.ticker());
    private final SeededRandomness randomness = new SeededRandomness(SEED);

    private static GatewayConfig config(String certificate, String service, List<String> endpoints) {
        return ConfigFile.read(
                """
                listeners:
                  web: {address: "127.0.0.1:0"}
                  safe: {address: "127.0.0.1:0", tls: {certificates: [%s]}}
                services:
                  %s:
                    endpoints: ["%s"]
                    timeouts: {connect: 1s, answer: 1s}
                    retries: {attempts-max: 5, budget: 100}
                    outliers: {share-max: 0}
                routes: [{service: %2$s}]
                http: {kept-body-max: 512KiB}
                """.formatted(certificate, service, String.join("\", \"", endpoints)),
                Path.of(""),
                GatewayConfig::read);
    }

    @Test
    void every_request_that_could_be_served_is_served(@TempDir Path folder) throws Exception {
        Papers papers = new Papers(folder);
        try (FaultyOrigin one = new FaultyOrigin(testimony);
                FaultyOrigin other = new FaultyOrigin(testimony);
                FaultyOrigin well = new FaultyOrigin(testimony);
                ExecutorService httpThread = Executors.newSingleThreadExecutor();
                HttpClient http = HttpClient.newBuilder()
                        .executor(httpThread)
                        .sslContext(papers.trusting())
                        .build();
                Crowd crowd = new Crowd(testimony, randomness)) {
            List<GatewayConfig> configs = new ArrayList<>();
            for (String certificate : List.of(papers.issue("first"), papers.issue("second"))) {
                configs.add(config(certificate, "all", List.of(one.address(), other.address(), well.address())));
                configs.add(config(certificate, "some", List.of(well.address(), one.address())));
            }
            Gateway gateway = Gateway.start(configs.getFirst(), GatewayContext.alone());
            int port = gateway.address("web").getPort();
            int safePort = gateway.address("safe").getPort();
            crowd.add(PLAIN_CLIENTS, () -> new Http1Client(port, TIMEOUT));
            crowd.add(STREAM_CLIENTS, () -> new Http2Client(http, safePort, TIMEOUT));
            Thread swapping = Thread.ofVirtual().start(() -> swap(gateway, configs));
            strike(new Misfortune(testimony, List.of(one, other, well), randomness.fork()));
            swapping.join();
            stop(gateway);
            crowd.end(TIMEOUT);
        }
        LOG.info(
                "{} requests, {} faults",
                testimony.sights().size(),
                testimony.faults().size());
        assertThat(GatewayChecker.complaints(testimony))
                .as("with seed %d", SEED)
                .isEmpty();
        assertThat(testimony.sights()).hasSizeGreaterThan(100);
    }

    private void strike(Misfortune misfortune) throws IOException {
        long begin = testimony.now();
        while (testimony.now() - begin < LENGTH.toNanos()) {
            misfortune.strike();
        }
    }

    /** Services change each time, certificates now and then. */
    private static void swap(Gateway gateway, List<GatewayConfig> configs) {
        for (int i = 1; i <= SWAPS; i++) {
            gateway.apply(configs.get(i / SWAPS_PER_CERTIFICATE % 2 * 2 + i % 2));
            Misfortune.last(LENGTH.dividedBy(2 * SWAPS));
        }
    }

    private void stop(Gateway gateway) {
        testimony.ends("stopped");
        gateway.drain();
        long begin = testimony.now();
        while (gateway.underWay() > 0 && testimony.now() - begin < TIMEOUT.toNanos()) {
            Misfortune.last(Duration.ofMillis(10));
        }
        gateway.close();
    }
}

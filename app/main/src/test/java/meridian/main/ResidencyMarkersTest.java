package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.base.NodeId;
import meridian.main.MarkedShop.Marker;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Searches the files of a region for the content of an application. It needs PostgreSQL, Python and the workers. */
@Tag("process")
@Isolated
class ResidencyMarkersTest {
    private static final List<Marker> BACKED_UP = List.of(
            Marker.VALUE,
            Marker.SHARDED_VALUE,
            Marker.MESSAGE,
            Marker.QUEUED,
            Marker.OBJECT_NAME,
            Marker.LARGE_OBJECT,
            Marker.CACHE_VALUE,
            Marker.SPAN);

    @Test
    void nothing_of_a_restricted_application_reaches_another_region(@TempDir Path folder) {
        try (MarkedShop shop = new MarkedShop(folder)) {
            shop.create(MarkedShop.RESTRICTED);
            shop.write();
            shop.read();
            assertThat(shop.markersInUs()).isEmpty();

            // The node in us is the only one that could replace the lost one.
            shop.cluster.kill(2);
            Await.until(
                    "the node in south to be lost",
                    MarkedShop.TIMEOUT,
                    () -> shop.cluster.node(0).cluster().isDeadFor(new NodeId("n3"), Duration.ofSeconds(40)));
            assertThat(shop.commands.run("status")).contains("a voter is missing");
            assertThat(shop.markersInUs()).isEmpty();
            shop.cluster.start();

            shop.cluster.add();
            shop.commands.done("status --wait 400");
            shop.cluster.remove(0, () -> shop.commands.done("member remove n1"));
            shop.commands.done("status --wait 400");
            shop.read();
            shop.backUp();

            shop.awaitCompliance();
            assertThat(shop.markersInUs()).isEmpty();
            assertThat(shop.chunkBytesInUs()).isZero();
            assertThat(shop.markersInBackup("main")).isEmpty();
            assertThat(shop.markersInBackup("west")).containsAll(BACKED_UP);

            shop.assertExportsAreRefused();
            shop.apply(MarkedShop.STRICT);
            shop.assertUsRefuses();
        }
    }

    @Test
    void failures_are_shown_on_request_but_reach_no_other_region_no_log_and_no_collector(@TempDir Path folder)
            throws IOException {
        List<String> spans = new CopyOnWriteArrayList<>();
        HttpServer collector =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                    spans.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1));
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        collector.start();
        String tracing = "tracing: {endpoint: 'http://127.0.0.1:%d', sample-ratio: 0}"
                .formatted(collector.getAddress().getPort());
        // The nodes share the log of this process.
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        root.addAppender(log);
        Level level = root.getLevel();
        root.setLevel(Level.INFO);
        try (MarkedShop shop = new MarkedShop(folder, tracing)) {
            shop.prepare(MarkedShop.RESTRICTED);
            shop.applySmall(MarkedShop.RESTRICTED);
            shop.sendTracedRequest();
            shop.failPrograms(MarkedShop.RESTRICTED);
            shop.applySmall(MarkedShop.STRICT);
            shop.failPipeline();
            Await.until("the request's span", () -> spans.toString().contains("meridian.route"));
            log.stop();

            assertSoftly(all -> {
                all.assertThat(shop.markersInUs()).as("the files in us").isEmpty();
                all.assertThat(MarkedShop.markersIn(spans.toString()))
                        .as("the collector")
                        .isEmpty();
                all.assertThat(MarkedShop.markersIn(List.copyOf(log.list).toString()))
                        .as("the log")
                        .isEmpty();
            });
            assertThat(List.copyOf(log.list).toString()).contains("Rolling back release");
            assertThat(shop.chunkBytesInUs()).isZero();

            shop.assertUsHidesFailures();
        } finally {
            root.setLevel(level);
            root.detachAppender(log);
            collector.stop(0);
        }
    }

    @Test
    void without_a_residency_everything_is_there_until_one_is_added(@TempDir Path folder) {
        try (MarkedShop shop = new MarkedShop(folder)) {
            shop.create(MarkedShop.UNRESTRICTED);
            shop.write();
            shop.read();
            shop.backUp();
            Map<String, Set<Marker>> found = shop.markersInUs();

            assertThat(found.values().stream().flatMap(Set::stream)).containsAll(Marker.CONTENT);
            assertThat(found)
                    .containsKeys(
                            "spaces",
                            "kafka",
                            "files",
                            "postgres",
                            "cache",
                            "query",
                            "telemetry",
                            "flow",
                            "autoscale",
                            "builds",
                            "edge");
            assertThat(shop.chunkBytesInUs()).isPositive();
            String report = shop.commands.done("region residency");
            for (String id : List.of(
                    "applications/shop",
                    "spaces/orders",
                    "topics/orders",
                    "buckets/invoices",
                    "databases/shop",
                    "pipelines/sums")) {
                assertThat(report).containsPattern(id + " +anywhere .*\\bus\\b");
            }
            assertThat(shop.markersInBackup("main")).containsAll(BACKED_UP);

            shop.apply(MarkedShop.RESTRICTED);
            shop.awaitCompliance();
            shop.read();
            shop.backUp();

            assertThat(shop.markersInUs()).as("the audit log is not rewritten").containsOnlyKeys("audit.jsonl");
            assertThat(shop.chunkBytesInUs()).isZero();
            assertThat(shop.markersInBackup("main")).isEmpty();
        }
    }
}

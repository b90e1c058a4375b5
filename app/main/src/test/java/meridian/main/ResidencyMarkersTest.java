package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.base.NodeId;
import meridian.main.MarkedShop.Marker;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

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
            shop.apply(MarkedShop.RESTRICTED + "residency-strict: true\n");
            shop.assertUsRefuses();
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

            assertThat(found.values().stream().flatMap(Set::stream)).contains(Marker.values());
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

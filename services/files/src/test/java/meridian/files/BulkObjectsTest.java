package meridian.files;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.AccessKey;
import meridian.base.Machine;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.Xml;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.MemoryBackup;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many concurrent writes, whose merged transactions span three shards. */
@Tag("node")
@Tag("long")
@Timeout(300)
class BulkObjectsTest {
    private static final int OBJECTS = 1000;

    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(3)
            .with(ClusterCommands.REQUIRED)
            .with(new FilesComponent())
            .settings("files: {upkeep: 1s, garbage-grace: 0s}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final S3Client s3 = new S3Client(
            URI.create("http://127.0.0.1:" + cluster.port(0, "files")),
            AccessKey.OPEN,
            Optional.empty(),
            Duration.ZERO);

    private List<String> usage() {
        return s3
                .call("GET", new ObjectName("", ""), Map.of(), S3Client.NO_BODY)
                .xml()
                .at("Buckets")
                .all("Bucket")
                .stream()
                .map(bucket -> bucket.text("Objects"))
                .toList();
    }

    private void deleteAll(ObjectName bucket) {
        s3.pages(bucket, "").forEach(page -> {
            Xml request = new Xml("Delete");
            page.all("Contents").forEach(object -> request.child("Object").add("Key", object.text("Key")));
            assertThat(s3.call("POST", bucket, Map.of("delete", ""), request.document())
                            .xml()
                            .all("Error"))
                    .isEmpty();
        });
    }

    @Test
    void objects_are_restored_counted_and_deleted_and_their_space_returns_without_a_command() throws Exception {
        commands.done("files mb s3://box");
        Stream.of("d", "n").forEach(key -> commands.done("space split meridian-files --at " + key));
        IntStream.range(0, OBJECTS)
                .boxed()
                .gather(Gatherers.mapConcurrent(
                        64,
                        i -> s3.call(
                                        "PUT",
                                        new ObjectName("box", "k" + i),
                                        Map.of(),
                                        FilesFixture.bytes(i % 20 == 0 ? 17_000 : 250 + i, i))
                                .bytes()))
                .forEach(_ -> {});
        MemoryBackup backup = new MemoryBackup("bucket").take(cluster.node(1));
        backup.restore(cluster.node(2), "box", "copy");
        await(List.of("" + OBJECTS, "" + OBJECTS), this::usage);

        deleteAll(new ObjectName("box", ""));
        deleteAll(new ObjectName("copy", ""));
        await(List.of("0", "0"), this::usage);
        await(
                List.of(),
                () -> IntStream.range(0, 3)
                        .boxed()
                        .flatMap(node ->
                                Machine.disk().list(cluster.dataFolder(node).resolve("files")).stream())
                        .filter(file -> file.toString().endsWith(".volume"))
                        .toList());
    }

    @Test
    void doctor_names_the_limit_of_buckets_before_it_is_reached() {
        IntStream.range(0, 800)
                .forEach(i -> s3.call("PUT", new ObjectName("box" + i, ""), Map.of(), S3Client.NO_BODY)
                        .bytes());

        commands.until("doctor", "800 of at most 1000 buckets");
    }
}

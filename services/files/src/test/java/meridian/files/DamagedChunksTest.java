package meridian.files;

import static meridian.testkit.Await.await;
import static meridian.testkit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.access.AccessKey;
import meridian.base.Machine;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Damage;
import meridian.testkit.OlderCopy;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The volumes and the chunk index of a node are damaged. No command is needed for their repair. */
@Tag("node")
@Tag("long")
@Timeout(300)
class DamagedChunksTest {
    private static final String VOLUME = "files/.*\\.volume";

    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(3)
            .with(ClusterCommands.REQUIRED)
            .with(new FilesComponent())
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final SeededRandomness randomness = new SeededRandomness(1);

    @BeforeEach
    void createBucket() {
        commands.done("files mb s3://box");
    }

    /** Retries, since the client's idle connection may be to a node that has restarted. */
    private S3Client.Response send(String method, String key, byte[] body) {
        URI endpoint = URI.create("http://127.0.0.1:" + cluster.port(0, "files"));
        S3Client client = new S3Client(endpoint, AccessKey.OPEN, Optional.empty(), Duration.ZERO);
        Supplier<Optional<S3Client.Response>> attempt = () -> {
            try {
                return Optional.of(client.send(method, new ObjectName("box", key), Map.of(), Map.of(), body));
            } catch (UncheckedIOException _) {
                return Optional.empty();
            }
        };
        return await("a response", attempt, Optional::isPresent).orElseThrow();
    }

    /** Returns the object's content once all nodes have it, and have worked through their queues. */
    private String put(String key) {
        String content = HexFormat.of().formatHex(randomness.nextBytes(25_000));
        assertThat(send("PUT", key, content.getBytes(StandardCharsets.US_ASCII)).status())
                .isEqualTo(200);
        commands.done("files repair");
        return content;
    }

    private String get(String key) {
        S3Client.Response response =
                await("a download", () -> send("GET", key, S3Client.NO_BODY), each -> each.status() == 200);
        return new String(response.bytes(), StandardCharsets.US_ASCII);
    }

    private List<Path> volumes(int node) {
        return Machine.disk().list(cluster.dataFolder(node).resolve("files")).stream()
                .filter(file -> file.toString().endsWith(".volume"))
                .toList();
    }

    private void awaitReplica(int node, String content) {
        until("node " + node + " has the chunk", () -> {
            try {
                return volumes(node).stream()
                        .anyMatch(file ->
                                new String(Machine.disk().read(file), StandardCharsets.ISO_8859_1).contains(content));
            } catch (UncheckedIOException _) {
                return false; // A volume was just compacted.
            }
        });
    }

    private void damageVolumes(int node, Damage damage) {
        Damage.targets(cluster.dataFolder(node), VOLUME).forEach(file -> damage.apply(file, randomness));
    }

    @Test
    void a_chunk_with_any_damage_on_two_nodes_is_served_from_the_third_and_restored() {
        String content = put("key");
        for (Damage damage : Damage.values()) {
            cluster.stop();
            damageVolumes(0, damage);
            damageVolumes(1, damage);
            cluster.start();

            assertThat(get("key")).isEqualTo(content);

            awaitReplica(0, content);
            commands.done("status --wait 60");
            commands.done("files repair");
            awaitReplica(1, content);
        }
    }

    @Test
    void a_chunk_that_is_damaged_on_all_nodes_is_reported_and_not_served() {
        put("key");
        cluster.stop();
        for (int node = 0; node < 3; node++) {
            damageVolumes(node, Damage.FLIPPED_LAST_BIT);
        }
        cluster.start();
        commands.done("status --wait 60");

        commands.fails("files cp s3://box/key " + cluster.home().resolve("download"));
        commands.fails("files repair");
        commands.until("status", "files +degraded");
    }

    @Test
    void a_reverted_disk_gets_the_chunks_that_it_has_lost() {
        put("first");
        cluster.stop(0);
        OlderCopy older = OlderCopy.take(cluster.dataFolder(0), cluster.home().resolve("older"));
        cluster.start();
        commands.done("status --wait 60");
        String content = put("second");
        cluster.stop();

        older.revert();
        cluster.start();

        awaitReplica(0, content);
    }
}

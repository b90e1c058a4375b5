package meridian.files;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Files with each table of their metadata in another shard. */
@Tag("node")
@Tag("long")
@Timeout(240)
class ShardedFilesTest {
    private static final int OBJECTS = 60;
    private static final int SIZE = 100_000;

    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(3)
            .with(ClusterCommands.REQUIRED)
            .with(new FilesComponent())
            .settings(
                    "files: {upkeep: 100ms, garbage-grace: 0s}\nspaces: {replace-after: 5s}\ncluster: {dead-after: 2s}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    @Test
    void chunks_survive_eager_collection_spread_to_a_new_node_and_heal_without_a_command() throws IOException {
        commands.done("files mb s3://box");
        Stream.of("d", "p").forEach(key -> commands.done("space split meridian-files --at " + key));
        Random random = new Random(1);
        for (int i = 0; i < OBJECTS; i++) {
            byte[] content = new byte[SIZE];
            random.nextBytes(content);
            Machine.disk().replace(cluster.home().resolve("up/" + i), content);
        }
        commands.done("files sync " + cluster.home().resolve("up") + " s3://box");

        cluster.add();
        await(
                "three replicas on four nodes",
                () -> objects(0, 1, 2, 3),
                counts -> counts.stream().mapToLong(Long::longValue).sum() == 3 * OBJECTS
                        && Collections.min(counts) > OBJECTS / 2);
        cluster.stop(1);
        await(Collections.nCopies(3, (long) OBJECTS), () -> objects(0, 2, 3));
        commands.done("files repair");
        commands.until("status", "files +ready");

        commands.done("files sync s3://box " + cluster.home().resolve("down"));
        for (int i = 0; i < OBJECTS; i++) {
            assertThat(Files.mismatch(
                            cluster.home().resolve("up/" + i), cluster.home().resolve("down/" + i)))
                    .isNegative();
        }
    }

    private List<Long> objects(int... nodes) {
        return IntStream.of(nodes)
                .mapToObj(node -> metrics(node)
                        .lines()
                        .filter(line -> line.startsWith("meridian_files_bytes"))
                        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))) / SIZE)
                        .sum())
                .toList();
    }

    private String metrics(int node) {
        return Http.get(cluster.port(node, "metrics"), "/metrics").body();
    }
}

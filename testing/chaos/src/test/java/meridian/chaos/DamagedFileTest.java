package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import meridian.chaos.base.Folders;
import meridian.testkit.Damage;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A file of a node is damaged, after its process was stopped or killed. */
@Tag("long")
@Tag("process")
class DamagedFileTest {
    private static final int BULK_TRANSACTIONS = 3;
    private static final String SEGMENT = "raft/.*/log_(inprogress_)?\\d+(-\\d+)?";
    private static final String TABLE = "store/.*\\.sst";

    @Test
    void a_node_with_a_damaged_file_sets_it_aside_and_rejoins_by_itself() {
        Experiment.run("damaged", NodeFile.SMALL, setting -> {
            ProcessCluster cluster = setting.cluster();
            cluster.start();
            PreloadedData.load(cluster.nodes().getFirst().place(), BULK_TRANSACTIONS, setting.randomness());
            NodeProcess victim = setting.randomness().pick(cluster.nodes());
            victim.stop();
            requireRepair(cluster, victim, TABLE, setting.randomness());
            victim.stop();
            requireRepair(cluster, victim, SEGMENT, setting.randomness());
            victim.kill();
            requireRepair(cluster, victim, SEGMENT, setting.randomness());

            assertThat(Set.copyOf(cluster.hashes().values())).hasSize(1);
        });
    }

    private static void requireRepair(
            ProcessCluster cluster, NodeProcess victim, String files, SeededRandomness randomness) {
        Path data = victim.place().data();
        Folders.delete(data.resolve("damaged"));
        Path file = randomness.pick(Damage.targets(data, files));
        String damage = Damage.FLIPPED_BIT.apply(file, randomness);

        victim.start();
        cluster.awaitReady(victim);

        assertThat(data.resolve("damaged/space-default").resolve(data.relativize(file)))
                .as(damage)
                .exists();
    }
}

package meridian.testcluster;

import static meridian.testkit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Optional;
import meridian.base.Machine;
import meridian.component.Problem;
import meridian.testcluster.DamageTrial.Fault;
import meridian.testcluster.DamageTrial.Stop;
import meridian.testkit.Damage;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The files of the default space are damaged. The test is here because this module depends on the node's. */
@Tag("node")
@Timeout(300)
class DamagedDefaultSpaceTest {
    private static final String LOG = "raft/log/.*/log_.*";
    private static final String TERM = "raft/log/.*/raft-meta";
    private static final String TABLE = "store/.*\\.sst";

    @AutoClose
    private final TestCluster cluster = TestCluster.start(3);

    private final DamageTrial trial = new DamageTrial(
            cluster,
            new StoreKeys(
                    cluster,
                    "",
                    node -> Optional.of(cluster.node(node).store()),
                    node -> cluster.node(node).store().group().applied().index()),
            Seeds.requested().orElse(1L));

    @Test
    void a_log_that_is_cut_between_records_elects_no_leader_and_is_rebuilt_without_the_nodes_other_data() {
        Path other = cluster.dataFolder(0).resolve("kafka/partition");
        Machine.disk().replace(other, new byte[] {1});

        trial.damageOneOfTwo(Stop.CRASH, Fault.cutBetweenRecords(LOG));

        assertThat(other).exists();
        assertThat(Damage.targets(cluster.dataFolder(0), "damaged/space-default/" + LOG))
                .isNotEmpty();
        assertThat(trial.status(0).orElseThrow().problems())
                .map(Problem::title)
                .containsExactly("The copy of space default on n1 was damaged");
    }

    @Test
    @Tag("long")
    void a_log_with_any_damage_is_rebuilt() {
        for (Damage damage : Damage.values()) {
            trial.damageOneOfTwo(Stop.CRASH, Fault.of(damage, LOG));
        }
        trial.damageOneOfTwo(Stop.IN_ORDER, Fault.of(Damage.TRUNCATED, LOG));
    }

    @Test
    @Tag("long")
    void a_state_with_any_damage_is_rebuilt() {
        trial.damageOneOfTwo(Stop.IN_ORDER, Fault.of(Damage.FLIPPED_BIT, TABLE));
        trial.damageOneOfTwo(Stop.IN_ORDER, Fault.of(Damage.TRUNCATED, TABLE));
        trial.damageOneOfTwo(Stop.IN_ORDER, Fault.of(Damage.DELETED, TABLE));
    }

    @Test
    @Tag("long")
    void a_node_whose_term_or_cluster_id_has_changed_is_rebuilt() {
        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.FLIPPED_BIT, "raft/cluster-id"));
        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.DELETED, TERM));
        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.DELETED, TERM + ".conf"));
        assertThat(trial.status(0)).isPresent();
    }

    @Test
    @Tag("long")
    void a_reverted_disk_catches_up() {
        trial.damageOneOfThree(Stop.CRASH, Fault.revertedDisk());
        trial.damageWhileOthersRun(Fault.revertedDisk());
    }

    @Test
    @Tag("long")
    void a_damaged_majority_serves_nothing_and_discards_nothing() {
        trial.damageMajority(Damage.TRUNCATED, LOG);
    }

    @Test
    @Tag("long")
    void the_last_node_with_writes_that_a_reverted_disk_has_lost_keeps_them_and_reports_the_loss() {
        int last = trial.revertOneOfTwo();

        assertThat(cluster.awaitFatalError()).hasMessageContaining("has lost acknowledged writes");
        cluster.stop();
        cluster.startInBackground(last);
        assertThatThrownBy(() -> until("its start has failed", () -> {
                    cluster.requireNoFailedStart();
                    return false;
                }))
                .hasMessageContaining("has lost acknowledged writes");
        assertThat(cluster.filesContaining("key-5"))
                .isNotEmpty()
                .anyMatch(file -> file.startsWith("data/n" + (last + 1)));
    }
}

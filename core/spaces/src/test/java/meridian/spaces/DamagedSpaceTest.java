package meridian.spaces;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.protocol.CreateSpaceRequest;
import meridian.store.Store;
import meridian.testcluster.DamageTrial;
import meridian.testcluster.DamageTrial.Fault;
import meridian.testcluster.DamageTrial.Stop;
import meridian.testcluster.StoreKeys;
import meridian.testcluster.TestCluster;
import meridian.testkit.Damage;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The files of a space other than the default one are damaged. */
@Tag("node")
@Tag("long")
@Timeout(300)
class DamagedSpaceTest {
    private static final String SPACE = "orders";
    private static final String LOG = "spaces/\\d+/raft/log/.*/log_.*";
    private static final String REGISTER_LOG = "spaces/1/registers/\\d+\\.log";

    @AutoClose
    private final TestCluster cluster = TestCluster.start(3, new SpacesComponent());

    private final IdentityHashMap<NodeContext, OpenSpaces> open = new IdentityHashMap<>();

    private Optional<Store> store(int node) {
        return open.computeIfAbsent(cluster.node(node), OpenSpaces::new).find(SPACE);
    }

    private long applied(int node, int group) {
        RunningSpaces spaces = (RunningSpaces) cluster.component(node, "spaces");
        return spaces.host.space(group).map(open -> open.progress().applied()).orElse(Long.MAX_VALUE);
    }

    private DamageTrial trial(CreateSpaceRequest.Builder space) {
        new TestSpaces(cluster, 0).create(space.setName(SPACE).setSurvive("zone"));
        // The first shard has the number after that of its space.
        int group = space.getSharded() ? 2 : 1;
        return new DamageTrial(
                cluster,
                new StoreKeys(cluster, "spaces/" + group, this::store, node -> applied(node, group)),
                Seeds.requested().orElse(1L));
    }

    @Test
    void a_raft_replica_with_any_damage_is_rebuilt() {
        DamageTrial trial = trial(CreateSpaceRequest.newBuilder());

        trial.damageOneOfTwo(Stop.CRASH, Fault.cutBetweenRecords(LOG));
        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.DELETED, LOG));
        trial.damageOneOfTwo(Stop.IN_ORDER, Fault.of(Damage.FLIPPED_BIT, "spaces/1/store/.*\\.sst"));
        trial.damageOneOfThree(Stop.CRASH, Fault.revertedDisk());
    }

    @Test
    void a_node_keeps_its_replicas_while_it_rebuilds_the_default_space() {
        DamageTrial trial = trial(CreateSpaceRequest.newBuilder());
        Path incarnation = cluster.dataFolder(0).resolve("spaces/1/incarnation");
        byte[] before = Machine.disk().read(incarnation);

        trial.damageOneOfTwo(Stop.IN_ORDER, Fault.of(Damage.DELETED, "raft/log/.*/log_.*"));

        assertThat(trial.status(0).orElseThrow().summary()).isEqualTo("space default was rebuilt");
        assertThat(Machine.disk().read(incarnation)).isEqualTo(before);
    }

    @Test
    void a_shard_with_a_damaged_log_is_rebuilt() {
        DamageTrial trial = trial(CreateSpaceRequest.newBuilder().setSharded(true));

        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.TRUNCATED, LOG));
        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.FLIPPED_BIT, LOG));
    }

    @Test
    void a_replica_without_its_incarnation_is_kept_until_the_others_serve() {
        DamageTrial trial = trial(CreateSpaceRequest.newBuilder());

        trial.damageMajority(Damage.DELETED, "spaces/1/incarnation");
    }

    @Test
    void nodes_with_a_damaged_majority_of_a_space_serve_the_other_spaces_and_say_why() {
        DamageTrial trial = trial(CreateSpaceRequest.newBuilder());
        trial.damageMajority(Damage.FLIPPED_BIT, LOG);
        cluster.stop();
        for (int node = 0; node < 2; node++) {
            Damage.targets(cluster.dataFolder(node), LOG).forEach(Machine.disk()::delete);
        }

        cluster.start();

        TestSpaces.put(cluster.node(0).store(), Bytes.utf8("served"), "key");
        assertThat(store(0)).isEmpty();
        assertThat(trial.status(0).orElseThrow().problems()).singleElement().satisfies(problem -> {
            assertThat(problem.title()).isEqualTo("n1 does not serve its copy of group 1");
            assertThat(problem.text()).contains("is damaged", "restore a backup");
        });
    }

    @Test
    void the_last_replica_with_writes_that_a_reverted_disk_has_lost_reports_the_loss() {
        DamageTrial trial = trial(CreateSpaceRequest.newBuilder());

        int last = trial.revertOneOfTwo();
        cluster.start();

        ComponentStatus status =
                await("a report", () -> trial.status(last), Optional::isPresent).orElseThrow();
        assertThat(status.problems().getFirst().text()).contains("has lost acknowledged writes");
        assertThat(store(last)).isEmpty();
    }

    @Test
    void an_acceptor_with_any_damage_is_replaced() {
        DamageTrial trial = trial(CreateSpaceRequest.newBuilder().setKind("paxos"));

        trial.damageOneOfTwo(Stop.CRASH, Fault.cutBetweenRecords(REGISTER_LOG));
        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.DELETED, REGISTER_LOG));
        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.FLIPPED_LAST_BIT, REGISTER_LOG));
        trial.damageOneOfTwo(Stop.IN_ORDER, Fault.of(Damage.FLIPPED_BIT, "spaces/1/registers/.*\\.sst"));
        trial.damageOneOfThree(Stop.CRASH, Fault.revertedDisk());
    }

    @Test
    void a_damaged_majority_of_acceptors_serves_nothing_and_discards_nothing() {
        trial(CreateSpaceRequest.newBuilder().setKind("paxos")).damageMajority(Damage.FLIPPED_LAST_BIT, REGISTER_LOG);
    }
}

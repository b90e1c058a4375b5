package meridian.spaces;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.access.AccessConfig;
import meridian.base.Environment;
import meridian.base.Machine;
import meridian.cluster.Survival;
import meridian.component.ReplicaVerifier;
import meridian.protocol.CreateSpaceRequest;
import meridian.raft.RaftConfig;
import meridian.store.GroupControl;
import meridian.store.ReplicatedStore;
import meridian.store.Reply;
import meridian.store.StoreConfig;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.FeatureLevel;
import meridian.store.state.StoreMachine;
import meridian.testcluster.TestCluster;
import meridian.testkit.SimulatedGroup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class ReadLeasesTest {
    @Test
    void the_setting_reaches_the_log_of_every_shard() {
        try (TestCluster cluster =
                TestCluster.inRegions("eu").with(new SpacesComponent()).start()) {
            Spaces spaces = cluster.node(0).use(Spaces.class);
            await(1, () -> spaces.survey().join().getRegionsCount());
            CreateSpaceRequest request = CreateSpaceRequest.newBuilder()
                    .setName("bank")
                    .setSurvive("none")
                    .setSharded(true)
                    .addSplitKeys(ByteString.copyFromUtf8("m"))
                    .setReadLeases(true)
                    .build();

            assertThat(spaces.create(request).join()).isInstanceOf(Reply.Done.class);
            await(2L, () -> shardsWithLeases(cluster));

            assertThat(spaces.setReadLeases("bank", false).join()).isInstanceOf(Reply.Done.class);
            await(0L, () -> shardsWithLeases(cluster));
        }
    }

    @Test
    void they_are_refused_until_the_upgrade_is_finished(@TempDir Path folder) {
        try (StoreMachine machine =
                        StoreMachine.open(folder, new StorageConfig(8 << 20, 8 << 20, 1 << 20, 1), Machine.disk());
                // A secondary store leaves the feature level to the test.
                ReplicatedStore store = ReplicatedStore.openSecondary(
                        machine,
                        SimulatedGroup.immediate(machine, Machine.clock()),
                        StoreConfig.DEFAULT,
                        AccessConfig.DEFAULT,
                        Environment.ofMachine())) {
            GroupControl group = store.control();
            RaftConfig raft =
                    RaftConfig.of(folder, "test", store.group().members().getFirst(), List.of());
            SystemGroup first =
                    new SystemGroup(group, raft, StoreConfig.DEFAULT, AccessConfig.DEFAULT, Set::of, Set::of);
            CatalogueChanges changes = new CatalogueChanges(
                    first,
                    new SpacesConfig(
                            1,
                            8 << 20,
                            Duration.ofSeconds(1),
                            1,
                            Duration.ZERO,
                            Duration.ZERO,
                            1,
                            1 << 30,
                            ReplicaVerifier.Schedule.NEVER));
            Space bank = new Space(
                    1, "bank", "eu", Survival.NONE, 0, 0, 0, List.of(), Optional.empty(), Replication.EVERYWHERE);
            group.adoptFeatureLevel(FeatureLevel.READ_LEASES - 1).join();
            group.changeCatalogue(
                            group.catalogue(), first.catalogue().with(bank).encode())
                    .join();

            assertThat(changes.setReadLeases("bank", true).join())
                    .isInstanceOf(Reply.NotApplied.class)
                    .asString()
                    .contains("meridian upgrade finish");
            assertThat(first.catalogue().space("bank").map(Space::hasReadLeases))
                    .contains(false);

            group.adoptFeatureLevel(FeatureLevel.READ_LEASES).join();
            changes.setReadLeases("bank", true).join();
            assertThat(first.catalogue().space("bank").map(Space::hasReadLeases))
                    .contains(true);
        }
    }

    /** The space itself has the number 1. */
    private static long shardsWithLeases(TestCluster cluster) {
        return Stream.of(2, 3)
                .map(shard -> cluster.dataFolder(0).resolve("spaces/" + shard + "/raft/read-leases"))
                .filter(Machine.disk()::exists)
                .count();
    }
}

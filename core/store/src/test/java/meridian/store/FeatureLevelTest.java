package meridian.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import meridian.access.AccessChange;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.server.Refusal;
import meridian.store.log.FeatureLevel;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.state.StoreMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of different versions in one group. */
class FeatureLevelTest {
    private static final NodeId OLD = new NodeId("n3");
    private static final StoreCommand CHECKSUM = new StoreCommand.Checksum(1 << 20);

    @TempDir
    Path folder;

    @Test
    void a_command_that_a_member_does_not_support_stays_out_of_the_log() {
        try (StoreGroup stores = new StoreGroup(
                folder,
                3,
                StoreConfig.DEFAULT,
                1,
                node -> node.equals(OLD) ? FeatureLevel.FIRST : FeatureLevel.NEWEST)) {
            stores.awaitApplied(stores.leader().accounts().change(new AccessChange.AddRole("writer")));
            assertThat(stores.awaitRefusal(stores.leader().submit(CHECKSUM, ResultCodec.NUMBER)))
                    .isEqualTo(new StoreError.FeatureLevelTooLow(FeatureLevel.CHECKSUMS, 1));
            assertThat(stores.leader().status().featureLevel()).isEqualTo(1);
        }
    }

    @Test
    void the_level_rises_when_all_members_support_it() {
        try (StoreGroup stores = new StoreGroup(folder, 3, StoreConfig.DEFAULT)) {
            assertThat(stores.store(stores.follower()).status().featureLevel()).isEqualTo(FeatureLevel.NEWEST);
            stores.awaitApplied(stores.leader().accounts().change(new AccessChange.AddRole("writer")));
            stores.awaitApplied(stores.leader().submit(CHECKSUM, ResultCodec.NUMBER));
        }
    }

    @Test
    void a_version_that_does_not_support_the_level_stops_and_does_not_restart() {
        String advice =
                "The cluster uses feature level 3, and this version of Meridian knows 2. Start a newer version.";
        Command raise = Command.sessionless(StoreCodec.encode(new StoreCommand.RaiseFeatureLevel(3)));
        Entry entry = new Entry(new Position(1, 1), Timestamp.ZERO, List.of(raise));
        try (StoreMachine machine = open(2)) {
            assertThatThrownBy(() -> machine.apply(entry))
                    .isInstanceOf(Refusal.class)
                    .hasMessage(advice);
        }
        try (StoreMachine newer = open(3)) {
            newer.apply(entry);
        }
        assertThatThrownBy(() -> open(2)).isInstanceOf(Refusal.class).hasMessage(advice);
    }

    private StoreMachine open(int newest) {
        return StoreMachine.open(folder.resolve("n1"), MachineFixture.SMALL, Machine.disk(), newest);
    }
}

package meridian.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.server.Refusal;
import meridian.store.MachineFixture;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.StoreGroup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of different versions in one group. */
class FeatureLevelTest {
    private static final NodeId OLD = new NodeId("n3");
    private static final AccessChange.GrantPermission ON_TOPIC = new AccessChange.GrantPermission(
            "writer", new Permission("topic", Permission.Action.WRITE, Bytes.utf8("orders"), Bytes.EMPTY));

    @TempDir
    Path folder;

    @Test
    void a_command_that_a_member_does_not_support_stays_out_of_the_log() {
        try (StoreGroup stores =
                new StoreGroup(folder, 3, StoreConfig.DEFAULT, 1, node -> node.equals(OLD) ? 1 : FeatureLevel.NEWEST)) {
            stores.awaitApplied(stores.leader().accounts().change(new AccessChange.AddRole("writer")));
            assertThat(stores.awaitRefusal(stores.leader().accounts().change(ON_TOPIC)))
                    .isEqualTo(new StoreError.FeatureLevelTooLow(FeatureLevel.NAMED_RESOURCES, 1));
            assertThat(stores.leader().status().featureLevel()).isEqualTo(1);
        }
    }

    @Test
    void the_level_rises_when_all_members_support_it() {
        try (StoreGroup stores = new StoreGroup(folder, 3, StoreConfig.DEFAULT)) {
            assertThat(stores.store(stores.follower()).status().featureLevel()).isEqualTo(FeatureLevel.NEWEST);
            stores.awaitApplied(stores.leader().accounts().change(new AccessChange.AddRole("writer")));
            stores.awaitApplied(stores.leader().accounts().change(ON_TOPIC));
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

    @Test
    void a_state_written_before_there_were_levels_is_of_the_first() {
        byte[] now = State.EMPTY.encode();
        assertThat(State.decode(Arrays.copyOf(now, now.length - 1))).isEqualTo(State.EMPTY);
    }

    private StoreMachine open(int newest) {
        return StoreMachine.open(folder.resolve("n1"), MachineFixture.SMALL, Machine.disk(), newest);
    }
}

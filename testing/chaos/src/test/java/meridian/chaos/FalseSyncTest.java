package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import meridian.chaos.base.Await;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.PowerLoss;
import meridian.chaos.host.Mechanism;
import meridian.chaos.load.WorkloadKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rig must find a mistake that was put there: disks that have not written what they say. */
@Tag("process")
@Tag("long")
class FalseSyncTest {
    private static final Duration UNSYNCED = Duration.ofSeconds(3);
    private static final Fault POWER_LOSS_UNSYNCED = new Fault(
            "powerloss",
            "powerloss-unsynced",
            1,
            "all machines lose their power at once, with what they said they had synced",
            Set.of(Mechanism.DISKS, Mechanism.FALSE_SYNCS),
            FalseSyncTest::losePower);

    @Test
    void nodes_whose_syncs_do_nothing_are_found_out_when_power_is_lost() {
        ShortRun run = new ShortRun("canary", WorkloadKind.usual(), List.of(POWER_LOSS_UNSYNCED));
        assertThatThrownBy(run::run).hasMessageContaining("acknowledged writes are there? was acknowledged at");
    }

    /** The nodes lose what was written since they were founded; that they were founded must not be lost. */
    private static String losePower(FaultContext scene) {
        scene.nodes().forEach(node -> scene.host(node).disk().sync());
        Await.pause(UNSYNCED);
        return new PowerLoss(FaultContext::nodes).inject(scene);
    }
}

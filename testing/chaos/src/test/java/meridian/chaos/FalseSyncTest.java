package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import meridian.chaos.base.Threads;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.PowerLoss;
import meridian.chaos.host.Mechanism;
import meridian.chaos.load.WorkloadKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The harness must detect an injected bug: disks that ignore fsync. */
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
    void disabled_syncs_are_detected_after_a_power_loss() {
        ShortRun run = new ShortRun("canary", WorkloadKind.usual(), List.of(POWER_LOSS_UNSYNCED));
        assertThatThrownBy(run::run).hasMessageContaining("acknowledged writes are present? was acknowledged at");
    }

    /** The nodes lose all writes since their bootstrap; the bootstrap itself must survive. */
    private static String losePower(FaultContext scene) {
        scene.nodes().forEach(node -> scene.host(node).disk().sync());
        Threads.sleep(UNSYNCED);
        return new PowerLoss(FaultContext::nodes).inject(scene);
    }
}

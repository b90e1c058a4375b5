package meridian.chaos;

import java.util.List;
import java.util.Map;
import meridian.chaos.Round.Plan;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.load.ClientLockUser;
import meridian.chaos.load.JavaKeyValueClient;
import meridian.chaos.load.KeyValueWorkload;
import meridian.chaos.load.LockWorkload;
import meridian.chaos.load.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Java client, while nodes are killed, paused and cut off. */
@Tag("long")
@Tag("process")
class ClientFaultsTest {
    private static final Map<String, Workload.Factory> WORKLOADS = Map.of(
            "kv", stage -> new KeyValueWorkload(stage, JavaKeyValueClient::several),
            "lock", stage -> new LockWorkload(stage, ClientLockUser::all));

    /** The order is the seed's. */
    private static final List<Fault> FAULTS =
            List.of(Faults.KILL_LEADER, Faults.PAUSE_LEADER, Faults.ONE_WAY, Faults.CUT_LEADER, Faults.KILL_ALL);

    @Test
    void reported_write_outcomes_are_true_and_only_the_lock_holder_writes() {
        Experiment.run("client", NodeFile.SMALL, setting -> {
            setting.cluster().start();
            Plan plan = new Plan("client", WORKLOADS, Faults.shuffled(FAULTS, setting.randomness()));
            Tests.round(setting, plan).requireGood();
        });
    }
}

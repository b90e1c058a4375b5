package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.base.Machine;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.load.SpacesWorkload;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.Workload;
import meridian.chaos.load.WorkloadKind;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("process")
class RegionFaultsTest {
    private static final List<Fault> FAULTS = List.of(Faults.REGION_LOST, Faults.REGION_CUT_OFF, Faults.REGION_ONE_WAY);

    @Test
    void each_space_is_linearizable_and_two_in_one_group_are_detected() {
        Experiment.run("regions", NodeFile.SMALL, setting -> {
            setting.cluster().start();
            round(setting.cluster(), Round.Plan.of("apart", List.of(WorkloadKind.SPACES), FAULTS), setting.folder())
                    .requireGood();

            Map<String, Workload.Factory> misrouted =
                    Map.of("spaces", stage -> new SpacesWorkload(stage, _ -> "spaces-eu"));
            Round.Report canary =
                    round(setting.cluster(), new Round.Plan("mixed", misrouted, List.of()), setting.folder());
            assertThat(canary.findings())
                    .anyMatch(found -> !found.isGood() && found.checker().contains("linearizable"));
        });
    }

    private static Round.Report round(ProcessCluster cluster, Round.Plan plan, Path folder) {
        return new Round(
                        cluster,
                        plan,
                        new Timeline(Machine.ticker()),
                        new SeededRandomness(Experiment.requestedSeed()),
                        System.out::println)
                .run(folder);
    }
}

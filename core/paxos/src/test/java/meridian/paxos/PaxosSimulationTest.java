package meridian.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.LongStream;
import meridian.testkit.Canary;
import meridian.testkit.Seeds;
import meridian.testkit.Trial;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PaxosSimulationTest {
    @Test
    @Tag("long")
    void ten_thousand_histories_are_linearizable(@TempDir Path folder) {
        Trial trial = new Trial(PaxosScenarios.PAXOS, folder, Path.of("target", "simulation"));
        Trial.Report report =
                trial.smoke(LongStream.rangeClosed(1, 10_000).boxed().toList(), 10_000);
        assertThat(report.faults()).containsKeys("tombstone removed", "acceptors changed", "folder lost");
        assertThat(report.traffic().unknown()).isLessThan(report.traffic().operations() / 4);
    }

    @Test
    void the_seeds_that_once_failed_pass(@TempDir Path folder) {
        new Trial(PaxosScenarios.PAXOS, folder, folder).smoke(Seeds.known(PaxosScenarios.class, "paxos"), 0);
    }

    @Test
    @Tag("long")
    void clients_detect_each_bug(@TempDir Path folder) {
        for (Canary canary : PaxosScenarios.canaries()) {
            System.out.println(canary.name() + ": " + canary.require(new Trial(canary.scenario(), folder, folder)));
        }
    }
}

package meridian.simulation;

import java.nio.file.Path;
import meridian.failover.FailoverScenarios;
import meridian.testkit.Scenario;
import meridian.testkit.Seeds;
import meridian.testkit.Trial;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More seeds: {@code ./meridian simulate --only postgres}. */
class FailoverSimulationTest {
    @TempDir
    Path folder;

    @Test
    void no_acknowledged_commit_is_lost() {
        Seeds.of(20).forEach(trial(FailoverScenarios.POSTGRES)::run);
    }

    @Test
    void the_injected_bugs_are_found() {
        FailoverScenarios.canaries().forEach(canary -> canary.require(trial(canary.scenario())));
    }

    private Trial trial(Scenario scenario) {
        return new Trial(scenario, folder, Path.of("target", "simulation"));
    }
}

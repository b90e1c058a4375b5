package meridian.simulation;

import java.nio.file.Path;
import meridian.raft.ReadLeaseScenarios;
import meridian.testkit.Scenario;
import meridian.testkit.Seeds;
import meridian.testkit.Trial;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More seeds: {@code ./meridian simulate --only read-leases}. */
class ReadLeaseSimulationTest {
    @TempDir
    Path folder;

    @Test
    void no_read_is_stale_while_clock_rates_differ_by_a_tenth() {
        Seeds.of(10).forEach(trial(ReadLeaseScenarios.READ_LEASES)::run);
    }

    @Test
    void excessive_drift_and_the_injected_bugs_are_found() {
        ReadLeaseScenarios.canaries().forEach(canary -> canary.require(trial(canary.scenario())));
    }

    private Trial trial(Scenario scenario) {
        return new Trial(scenario, folder, Path.of("target", "simulation"));
    }
}

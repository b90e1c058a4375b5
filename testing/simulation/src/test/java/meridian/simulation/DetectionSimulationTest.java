package meridian.simulation;

import java.nio.file.Path;
import meridian.detection.DetectionScenarios;
import meridian.testkit.Scenario;
import meridian.testkit.Seeds;
import meridian.testkit.Trial;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More seeds: {@code ./meridian simulate --only detection}. */
class DetectionSimulationTest {
    @TempDir
    Path folder;

    @Test
    void failures_are_detected_in_time_and_nothing_healthy_is_declared_dead() {
        Seeds.of(3).forEach(trial(DetectionScenarios.DETECTION)::run);
    }

    @Test
    void the_injected_bugs_are_found() {
        DetectionScenarios.canaries().forEach(canary -> canary.require(trial(canary.scenario())));
    }

    private Trial trial(Scenario scenario) {
        return new Trial(scenario, folder, Path.of("target", "simulation"));
    }
}

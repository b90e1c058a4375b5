package meridian.coordination;

import java.nio.file.Path;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;
import meridian.testkit.Seeds;
import meridian.testkit.Trial;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Seeded fault simulation of all recipes except the plain lock, on three nodes. */
@Execution(ExecutionMode.CONCURRENT)
class RecipeSimulationTest {
    private static final long FRESH_EVENTS = 80_000;

    @TempDir
    Path folder;

    @Test
    @Tag("long")
    void all_results_are_correct_and_all_resources_are_available_after_the_faults() {
        trial(CoordinationScenarios.RECIPES).smoke(Seeds.known(CoordinationScenarios.class, "recipes"), FRESH_EVENTS);
    }

    /** The others take more seeds: {@code ./meridian simulate --canaries}. */
    @Test
    @Tag("long")
    void numbers_written_without_a_condition_and_permits_counted_as_one_are_found() {
        for (Canary canary : CoordinationScenarios.recipeCanaries().subList(0, 2)) {
            canary.require(trial(canary.scenario()));
        }
    }

    private Trial trial(Scenario scenario) {
        return new Trial(scenario, folder, Path.of("target", "simulation"));
    }
}

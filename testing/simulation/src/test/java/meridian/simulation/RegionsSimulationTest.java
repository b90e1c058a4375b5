package meridian.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import meridian.spaces.SpacesScenarios;
import meridian.testkit.Scenario;
import meridian.testkit.Seeds;
import meridian.testkit.Trial;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several groups in regions that fail, seed by seed. More seeds: {@code ./meridian simulate --only regions}. */
class RegionsSimulationTest {
    @TempDir
    Path folder;

    @Test
    @Tag("long")
    void each_space_is_linearizable_within_its_staleness_bound_and_in_one_group() {
        Trial.Report report = Seeds.of(3).stream()
                .map(trial(SpacesScenarios.REGIONS)::run)
                .reduce(Trial.Report.NOTHING, Trial.Report::plus);
        assertThat(report.traffic().operations() - report.traffic().unknown()).isGreaterThan(100);
        if (Seeds.requested().isEmpty()) {
            assertThat(report.faults().keySet())
                    .containsAll(List.of("region lost", "region cut off", "region cut one way"));
        }
    }

    @Test
    @Tag("long")
    void the_known_mistakes_are_found() {
        SpacesScenarios.canaries().forEach(canary -> canary.require(trial(canary.scenario())));
    }

    @Test
    @Tag("long")
    void transactions_across_shards_are_strictly_serializable_while_shards_split_merge_and_move() {
        Trial.Report report = Seeds.of(3).stream()
                .map(trial(SpacesScenarios.SHARDS)::run)
                .reduce(Trial.Report.NOTHING, Trial.Report::plus);

        assertThat(report.faults().keySet())
                .contains("shard split", "replicas merged", "replica moved", "replica retired");
    }

    @Test
    @Tag("long")
    void a_serializable_read_may_be_stale_once_its_shards_have_merged() {
        trial(SpacesScenarios.SHARDS).run(1160267703587707763L);
    }

    private Trial trial(Scenario scenario) {
        return new Trial(scenario, folder, Path.of("target", "simulation"));
    }
}

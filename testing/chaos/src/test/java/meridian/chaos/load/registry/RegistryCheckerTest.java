package meridian.chaos.load.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.registry.RegistryChecker.Lookup;
import meridian.chaos.load.registry.RegistryChecker.Verdict;
import org.junit.jupiter.api.Test;

/** Instance 1 is healthy, and instance 2 ends after 10 s. A fault lasts from 100 s to 130 s. */
class RegistryCheckerTest {
    private static final List<Lookup> CORRECT = List.of(lookup(11, 1, 2), lookup(13, 1));

    private static Lookup lookup(int second, Integer... listed) {
        return new Lookup(Duration.ofSeconds(second), "n1", Set.of(listed));
    }

    private static Verdict dead(int second, String member) {
        return new Verdict(Duration.ofSeconds(second), "n1", member);
    }

    private static List<String> violated(String fault, List<Lookup> lookups, Verdict... verdicts) {
        Timeline.FaultPeriod period =
                new Timeline.FaultPeriod(fault, new Timeline.Stretch(Duration.ofSeconds(100), Duration.ofSeconds(130)));
        return new RegistryChecker(
                        Set.of(1), Map.of(2, Duration.ofSeconds(10)), lookups, List.of(verdicts), List.of(period))
                .check().stream()
                        .filter(finding -> !finding.isGood())
                        .map(Finding::checker)
                        .toList();
    }

    @Test
    void a_correct_history_passes() {
        assertThat(violated("pause-leader", CORRECT, dead(115, "n2"))).isEmpty();
    }

    @Test
    void a_history_without_lookups_fails() {
        assertThat(violated("loss", List.of())).hasSize(1);
    }

    @Test
    void a_missing_healthy_instance_fails_during_a_fault_too() {
        assertThat(violated("loss", List.of(lookup(110)))).containsExactly("no healthy instance was left out");
    }

    @Test
    void a_late_removal_fails() {
        assertThat(violated("loss", List.of(lookup(13, 1, 2)))).containsExactly("dead instances were removed in time");
    }

    @Test
    void a_healthy_node_that_is_declared_dead_fails() {
        assertThat(violated("sustained-cut", CORRECT, dead(115, "n2")))
                .containsExactly("no healthy node was declared dead");
        assertThat(violated("pause-leader", CORRECT, dead(115, "n2"), dead(129, "n3")))
                .containsExactly("no healthy node was declared dead");
    }
}

package meridian.chaos.load.autoscale;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.chaos.load.Finding;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AutoscaleCheckerTest {
    private static final Set<String> BOTH = Set.of("a", "b");

    private final List<AutoscaleChecker.Census> censuses = new ArrayList<>();
    private final List<AutoscaleChecker.Call> calls = new ArrayList<>();

    @BeforeEach
    void validHistoryWithAFailover() {
        census(0, BOTH, "ab");
        census(10, Set.of("b"), "aabbbb", 7L);
        census(20, BOTH, "aabb");
        call(0, "a", 1);
        call(12, "b", 5);
        call(15, "a", 2);
        assertThat(problems()).isEmpty();
    }

    private void census(int second, Set<String> reachable, String instances, Long... orphans) {
        censuses.add(new AutoscaleChecker.Census(
                Duration.ofSeconds(second), reachable, List.of(instances.split("")), Set.of(orphans)));
    }

    private void call(int second, String controller, long token) {
        calls.add(new AutoscaleChecker.Call(Duration.ofSeconds(second), controller, token, 3));
    }

    private String problems() {
        return new AutoscaleChecker(BOTH, censuses, calls)
                .check().stream().map(Finding::problem).collect(Collectors.joining());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "aabbb"})
    void a_size_outside_the_limits_is_detected(String instances) {
        census(30, BOTH, instances);
        assertThat(problems()).startsWith(instances.length() + " instances");
    }

    @Test
    void a_process_that_was_left_behind_is_detected() {
        census(30, BOTH, "ab", 7L);
        assertThat(problems()).startsWith("process 7 still runs");
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 9})
    void a_former_controller_that_goes_on_is_detected(long token) {
        call(21, "a", token);
        assertThat(problems()).contains("came after");
    }

    @Test
    void a_run_without_calls_fails() {
        calls.clear();
        assertThat(problems()).contains("only 0 calls");
    }
}

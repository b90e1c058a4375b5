package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import meridian.chaos.attack.Attack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who has no login ends no node, and takes it from nobody for good. How long others wait is what the command measures. */
@Tag("process")
class StrangersTest {
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    @Test
    void strangers_stop_nothing_fill_nothing_and_pass_nothing() {
        Experiment.run("strangers", AttackRun.SETTINGS, setting -> {
            try (AttackRun siege = AttackRun.begin(setting.cluster())) {
                for (Attack attack : Attack.values()) {
                    assertThat(siege.endure(attack, WAIT_MAX, System.out::println))
                            .isEmpty();
                }
            }
        });
    }
}

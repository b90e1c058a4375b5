package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import meridian.chaos.attack.Attack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An unauthenticated client cannot crash a node or permanently deny service. The command measures the waits. */
@Tag("process")
class AttacksTest {
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    @Test
    void attackers_cannot_crash_fill_or_bypass_anything() {
        Experiment.run("attacks", AttackRun.SETTINGS, setting -> {
            try (AttackRun siege = AttackRun.begin(setting.cluster())) {
                for (Attack attack : Attack.values()) {
                    assertThat(siege.endure(attack, WAIT_MAX, System.out::println))
                            .isEmpty();
                }
            }
        });
    }
}

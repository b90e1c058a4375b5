package meridian.telemetry.alert;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AlertStateTest {
    private static final List<String> CHAT = List.of("chat");

    @Test
    void it_fires_only_after_an_uninterrupted_violation() {
        AlertState pending = AlertState.INITIAL.next(true, 100, 60, "");

        assertThat(pending.next(true, 159, 60, "")).isEqualTo(pending);
        assertThat(pending.next(true, 160, 60, "").due(CHAT)).isEqualTo(Map.of("chat", true));
        assertThat(pending.next(false, 130, 60, "").next(true, 160, 60, "").due(CHAT))
                .isEmpty();
    }

    @Test
    void only_a_receiver_that_was_told_gets_the_resolution() {
        AlertState firing = AlertState.INITIAL.next(true, 100, 0, "").afterSending("chat", true);

        assertThat(firing.next(true, 110, 0, "another value").due(CHAT)).isEmpty();
        assertThat(firing.next(false, 110, 0, "").due(List.of("chat", "pager"))).isEqualTo(Map.of("chat", false));
    }
}

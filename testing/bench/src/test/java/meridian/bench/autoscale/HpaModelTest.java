package meridian.bench.autoscale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HpaModelTest {
    private final HpaModel hpa = new HpaModel(10, 100);
    private long millis;
    private int size = 2;

    private int after(int seconds, double rate) {
        for (long end = millis + seconds * 1000L; millis < end; millis += Simulation.STEP_MILLIS) {
            size = hpa.size(new Simulation.Step(millis, size, size, rate, rate, 0));
        }
        return size;
    }

    @Test
    void it_has_the_documented_tolerance_steps_and_stabilization() {
        assertThat(List.of(
                        after(60, 21.9), after(15, 200), after(15, 200), after(15, 200), after(285, 10), after(15, 10)))
                .containsExactly(2, 6, 12, 20, 20, 1);
    }
}

package meridian.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StepTimeoutTest {
    @Test
    void it_reports_the_step_that_does_not_end() {
        CompletableFuture<String> stalled = new CompletableFuture<>();
        StepTimeout steps = new StepTimeout(Duration.ofSeconds(3), stalled::complete);

        steps.begin("start");
        steps.begin("load");

        assertThat(stalled).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("load");
    }
}

package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class TransactionTimeoutTest {
    @Test
    void a_pipeline_that_was_down_for_longer_refuses_to_resume() throws InterruptedException {
        try (Pipelines flow = new Pipelines("transaction-timeout: 30s")) {
            flow.topics("input", "output");
            flow.produce("input", "{'id':1}");
            flow.run(
                    "{name: copy, checkpoint: 1s, sources: {a: {topic: input, columns: {id: int}}}, sinks: {a: {from: a, topic: output}}}");
            flow.awaitMessages("output", 1);
            flow.commands.done("flow pause copy");
            Thread.sleep(Duration.ofSeconds(30));

            assertThat(flow.commands.fails("flow resume copy")).contains("transaction timeout", "flow replay");
            flow.commands.done("flow replay copy --yes");
            assertThat(flow.awaitMessages("output", 2)).hasSize(2);
        }
    }
}

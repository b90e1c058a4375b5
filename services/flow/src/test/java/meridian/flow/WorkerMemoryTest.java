package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class WorkerMemoryTest {
    @Test
    void a_worker_that_runs_out_of_memory_leaves_the_node_running_and_loses_nothing() {
        String pipeline = """
            name: greedy
            checkpoint: 1s
            sources: {sizes: {topic: sizes, columns: {n: int}}}
            steps: {lengths: "SELECT %s AS n FROM sizes"}
            sinks: {lengths: {from: lengths, topic: lengths}}
            """;
        try (Pipelines flow = new Pipelines("")) {
            flow.topics("sizes", "lengths");
            flow.run(pipeline.formatted("CHAR_LENGTH(REPEAT('x', n))"));
            flow.produce("sizes", "{'n':2000000000}");
            flow.awaitStatus("greedy", "flow.worker-memory");
            flow.commands.done("kv put still running");
            flow.run(pipeline.formatted("n"));
            assertThat(flow.awaitMessages("lengths", 1)).containsExactly("{'n':2000000000}");
        }
    }
}

package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.component.Quarantine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class PipelineQuarantineTest {
    @Test
    void a_pipeline_that_has_crashed_its_node_twice_starts_only_after_its_release() throws IOException {
        try (Pipelines flow = new Pipelines("")) {
            // A second crash during the start of the pipeline's first revision would have left this file.
            Path notes = Files.createDirectories(flow.cluster.dataFolder(0).resolve(Quarantine.NAME));
            Files.createFile(notes.resolve("2-CLUSTER-pipelines%2Fcopy%401"));
            flow.cluster.restart(0);
            flow.topics("in", "out");
            flow.produce("in", "{'n':1}");

            flow.commands.done("flow run --no-wait " + flow.file("""
                    name: copy
                    checkpoint: 1s
                    sources: {numbers: {topic: in, columns: {n: int}}}
                    sinks: {copies: {from: numbers, topic: out}}
                    """));

            flow.awaitStatus("copy", "pipelines/copy@1 is quarantined");
            assertThat(flow.messages("out")).isEmpty();
            flow.commands.done("quarantine release pipelines/copy@1");
            assertThat(flow.awaitMessages("out", 1)).containsExactly("{'n':1}");
        }
    }
}

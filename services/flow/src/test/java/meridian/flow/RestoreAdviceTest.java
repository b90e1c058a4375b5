package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import org.junit.jupiter.api.Test;

class RestoreAdviceTest {
    private static Pipeline pipeline(String source, String sink) {
        return PipelineFile.parse("{name: p, sources: {a: {%s, columns: {id: int}}}, sinks: {b: {from: a, %s}}}"
                        .formatted(source, sink))
                .pipeline();
    }

    @Test
    void a_pipeline_that_cannot_resume_says_why_and_names_the_sinks_that_get_duplicates() {
        String capture = "postgres: {connection: c, table: t, take: inserts}";

        assertThat(RestoreAdvice.withoutState(pipeline(capture, "topic: out")))
                .contains("replication slot", "duplicates to topic out");
        assertThat(RestoreAdvice.withoutState(pipeline(capture, "keys: {prefix: k/}, key: id")))
                .doesNotContain("duplicates");
        assertThat(RestoreAdvice.withoutState(pipeline("topic: a", "files: 's3://lake/a', compact: 1m")))
                .contains("compaction", "duplicates to s3://lake/a");
    }

    @Test
    void a_pipeline_that_resumes_warns_of_the_duplicates_that_it_will_read() {
        Pipeline reader = pipeline("topic: middle", "topic: out");

        assertThat(RestoreAdvice.withState(reader, Set.of(), List.of(new Output.Topic("middle"))))
                .contains("duplicates to its sources: a");
        assertThat(RestoreAdvice.withState(reader, Set.of(), List.of(new Output.Topic("other"))))
                .doesNotContain("duplicates");
    }
}

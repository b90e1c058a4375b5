package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.WorkerApi;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a pipeline may do on a node with access control, without a worker. */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PipelineAccessTest {
    private static final Caller ANNA = new Caller.Certified("anna");

    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new FlowComponent())
            .start();

    private final KeyAccess keys = new KeyAccess(cluster.node(0));

    PipelineAccessTest() {
        new ClusterCommands(cluster)
                .enableAccessControl("admin copy --on flow", "read in/ --prefix", "write out/ --prefix");
    }

    private static Pipeline pipeline(String name, String source, String sink) {
        return PipelineFile.parse(
                        "{name: %s, sources: {a: {%s, columns: {key: string}}}, sinks: {a: {from: a, key: [key], %s}}}"
                                .formatted(name, source, sink))
                .pipeline();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            copy  ; keys: {prefix: in/}                ; keys: {prefix: out/}  ; ''    ; true
            other ; keys: {prefix: in/}                ; keys: {prefix: out/}  ; ''    ; false
            copy  ; keys: {prefix: in}                 ; keys: {prefix: out/}  ; ''    ; false
            copy  ; keys: {prefix: in/, space: bank}   ; keys: {prefix: out/}  ; ''    ; false
            copy  ; topic: in                          ; keys: {prefix: out/}  ; ''    ; false
            copy  ; keys: {prefix: in/}                ; keys: {prefix: in/}   ; ''    ; false
            copy  ; keys: {prefix: in/}                ; cache: {prefix: out/} ; ''    ; false
            copy  ; keys: {prefix: in/}                ; keys: {prefix: out/}  ; large ; false
            """)
    void its_owner_needs_a_grant_for_all_that_it_uses(
            String name, String source, String sink, String flink, boolean allowed) {
        Authorizer anna = new Authorizer(cluster.node(0).access().state(), ANNA);

        assertThat(Permissions.denial(anna, pipeline(name, source, sink), flink).isEmpty())
                .isEqualTo(allowed);
    }

    @Test
    void a_row_that_can_never_be_written_is_reported_instead_of_retried() {
        assertThat(write("out/", "default", "k", "v")).isEmpty();
        assertThat(write("out/", "default", "k".repeat(5000), "v")).startsWith("the key exceeds");
        assertThat(write("out/", "default", "k", "v".repeat(2 << 20))).startsWith("the row exceeds");
    }

    @Test
    void a_missing_grant_or_space_fails_the_write_so_that_no_row_is_skipped() {
        assertThatThrownBy(() -> write("in/", "default", "k", "v")).hasMessageContaining("do not allow");
        assertThatThrownBy(() -> write("out/", "deleted", "k", "v")).hasMessageContaining("not open");
    }

    private String write(String prefix, String space, String key, String value) {
        return keys.write(new Output.Keys(prefix, space), ANNA, List.of(new WorkerApi.Entry(key, value)));
    }
}

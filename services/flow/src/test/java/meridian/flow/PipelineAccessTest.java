package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.cluster.SystemState;
import meridian.pipeline.Input;
import meridian.pipeline.Names;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Plan;
import meridian.pipeline.WorkerApi;
import meridian.server.HttpCall;
import meridian.server.Json;
import meridian.server.PipeRpc;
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
@Tag("smoke")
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
        return keys.write(new Output.Keys(prefix, space), ANNA, List.of(new WorkerApi.Entry(key, value)), () -> {});
    }

    @Test
    void a_lookup_finds_only_keys_with_its_prefix() {
        new ClusterCommands(cluster).done("kv put in/a 1 --user root");

        assertThat(keys.lookUp(new Input.Keys("in/", "default"), ANNA, "in/a").value())
                .isEqualTo(Bytes.utf8("1"));
        assertThat(keys.lookUp(new Input.Keys("in/b", "default"), ANNA, "in/a").value())
                .isNull();
    }

    /** Saves a pipeline whose newest attempt is 7. */
    private ServiceAccount deployed() {
        FlowState state = new FlowState(new SystemState(cluster.node(0).group(), "flow"));
        String text =
                "{name: t, sources: {a: {topic: a, columns: {id: int}}}, sinks: {a: {from: a, keys: {prefix: b}, key: id}}}";
        state.update(txn -> {
            state.deployment("t").put(txn, new Deployment("t", "id", 1, Deployment.Goal.PACKAGED, 1, 1, -1, 0));
            state.version("t", 1)
                    .put(
                            txn,
                            new Version(
                                    1,
                                    text,
                                    "",
                                    0,
                                    "",
                                    "",
                                    new Plan(Map.of(), Map.of()),
                                    List.of(),
                                    Set.of(),
                                    Map.of()));
            state.fence("t").put(txn, new FlowState.Fence("t", 7, 7, 1));
        });
        return ServiceAccount.of(cluster.node(0), "t");
    }

    @Test
    void a_delayed_write_of_a_task_is_refused_once_the_sink_has_advanced() throws IOException {
        String token = deployed()
                .renew(Permissions.ofServiceAccount(pipeline("t", "topic: a", "keys: {prefix: b}")), 7)
                .secret();
        WorkerApi.Position start = new WorkerApi.Position(
                Names.delivered(new Names("t", 7).staging("a", new Output.Keys("b", "default")), 0),
                WorkerApi.Position.START);

        assertThat(call(token, WorkerApi.CHECK_POSITION, start)).isEqualTo(200);
        assertThat(call(token, WorkerApi.ADVANCE, new WorkerApi.Advance(start, "9 0")))
                .isEqualTo(200);

        assertThat(call(
                        token,
                        WorkerApi.WRITE_KEYS,
                        new WorkerApi.Entries("a", start, List.of(new WorkerApi.Entry("1", "{}")))))
                .isEqualTo(409);
        assertThat(call(token, WorkerApi.ADVANCE, new WorkerApi.Advance(start, "5 0")))
                .isEqualTo(409);
        assertThat(call(token, WorkerApi.ADVANCE, new WorkerApi.Advance(start, "9 0")))
                .as("a repetition")
                .isEqualTo(200);
        assertThat(call(token, WorkerApi.CHECK_POSITION, new WorkerApi.Position(start.mark() + "x", start.value())))
                .as("a mark of no sink")
                .isEqualTo(409);
    }

    @Test
    void only_a_token_of_the_newest_attempt_is_served_as_a_task() throws IOException {
        ServiceAccount account = deployed();
        String newest = account.renew(List.of(), 7).secret();

        assertThat(checkFence(newest)).isEqualTo(200);
        assertThat(checkFence(account.renew(List.of(), 6).secret())).isEqualTo(409);
        assertThat(checkFence(new ClusterCommands(cluster)
                        .done("token create --user anna")
                        .strip()))
                .isEqualTo(403);
        assertThat(checkFence("guess")).isEqualTo(403);
        account.revokeTokens(7);
        assertThat(checkFence(newest)).isEqualTo(403);
    }

    private int checkFence(String token) throws IOException {
        return call(token, WorkerApi.CHECK_FENCE, true);
    }

    private <Q> int call(String token, PipeRpc.Method<Q, ?> method, Q request) throws IOException {
        return new HttpCall(
                        "POST",
                        "http://127.0.0.1:" + cluster.port(0, "flow") + WorkerApi.TASK_PATH + method.name(),
                        Duration.ofMinutes(1))
                .bearer(Optional.of(token))
                .body("application/json", Json.encode(request))
                .open(Optional.empty())
                .status();
    }
}

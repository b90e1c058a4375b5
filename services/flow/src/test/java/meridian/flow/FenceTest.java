package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.NodeId;
import meridian.pipeline.Plan;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FenceTest {
    private static final NodeId HOST = new NodeId("n1");

    @AutoClose
    private final TestCluster cluster = TestCluster.start(1);

    private final FlowState state = new FlowState(cluster.node(0).state());

    private Deployment save(Deployment deployment) {
        state.update(txn -> {
            state.deployment(deployment.name()).put(txn, deployment);
            state.host(deployment.name()).put(txn, HOST.name());
        });
        return deployment;
    }

    private Deployment deploy(String name) {
        return save(new Deployment(name, "id", 1, Deployment.Goal.RUNNING, 1, 1, -1, 0));
    }

    @Test
    void an_attempt_is_fenced_by_the_next_one_also_of_a_new_pipeline_with_its_name() {
        FlowState.Fence first = state.begin(deploy("a"), HOST);
        state.checkFence(first);
        state.update(txn -> state.delete(txn, "a"));
        state.checkFence(state.begin(deploy("a"), HOST));
        assertThatThrownBy(() -> state.checkFence(first)).hasMessageContaining("replaced");
    }

    @Test
    void a_pipeline_that_was_restored_without_its_state_starts_only_by_a_replay() {
        Deployment restored = deploy("d");
        String text = "{name: d, sources: {a: {topic: a, columns: {id: int}}}, sinks: {a: {from: a, topic: b}}}";
        state.update(txn -> state.version("d", 1)
                .put(
                        txn,
                        new Version(
                                1, text, "", 0, "", "", new Plan(Map.of(), Map.of()), List.of(), Set.of(), Map.of())));
        assertThat(state.find("d").flatMap(state::settled).orElseThrow().error())
                .contains("restored", "duplicates to topic b");
        assertThatThrownBy(() -> state.update(
                        txn -> state.replace(txn, Optional.of(restored), restored.with(Deployment.Goal.RUNNING))))
                .hasMessageContaining("duplicates");
        state.update(txn -> state.replace(txn, Optional.of(restored), restored.replayed(-1)));
        assertThat(state.find("d").flatMap(state::settled)).isEmpty();
    }

    @Test
    void only_the_assigned_node_begins_an_attempt() {
        assertThatThrownBy(() -> state.begin(deploy("b"), new NodeId("n2"))).hasMessageContaining("moved");
    }

    @Test
    void a_restart_keeps_the_state_and_a_replay_discards_it() {
        Deployment deployment = deploy("c");
        state.fenced(
                state.begin(deployment, HOST), txn -> state.mark("c", "offset").put(txn, "7"));
        state.begin(deployment, HOST);
        assertThat(state.marks("c")).containsEntry("offset", "7");
        state.begin(save(deployment.replayed(-1)), HOST);
        assertThat(state.marks("c")).isEmpty();
    }
}

package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Residency;
import meridian.cluster.Site;
import org.junit.jupiter.api.Test;

/** The pipelines' home is eu. Each node has the name of its region. */
class HostChooserTest {
    private static final NodeId EU = new NodeId("eu");
    private static final NodeId US = new NodeId("us");
    private static final List<ClusterMember> BOTH = List.of(member(EU, false), member(US, false));

    @Test
    void the_pipelines_of_a_lost_node_move_only_as_far_as_there_are_workers() {
        HostChooser chooser = new HostChooser(List.of(member(US, false)), Map.of(US, 1));

        assertThat(move(chooser, EU)).contains(US);
        assertThat(move(chooser, EU)).isEmpty();
        assertThat(chooser.move(Optional.of(EU), "eu", Residency.ANYWHERE, false))
                .as("one that is to stop")
                .contains(US);
    }

    @Test
    void a_node_that_has_not_responded_keeps_its_pipelines_and_gets_no_more() {
        HostChooser chooser = new HostChooser(BOTH, Map.of(US, 5));
        chooser.occupy(EU);

        assertThat(move(chooser, EU)).isEmpty();
        assertThat(chooser.move(Optional.empty(), "eu", Residency.ANYWHERE, false))
                .contains(US);
    }

    @Test
    void a_pipeline_leaves_a_node_that_is_draining_or_has_no_workers() {
        assertThat(move(new HostChooser(List.of(member(EU, true), member(US, false)), Map.of(EU, 5, US, 1)), EU))
                .contains(US);
        assertThat(move(new HostChooser(BOTH, Map.of(EU, 0, US, 1)), EU)).contains(US);
    }

    @Test
    void pipelines_return_home_until_it_is_full() {
        HostChooser chooser = new HostChooser(BOTH, Map.of(EU, 1, US, 5));

        assertThat(move(chooser, US)).contains(EU);
        assertThat(move(chooser, US)).isEmpty();
        assertThat(move(chooser, EU)).isEmpty();
    }

    private static Optional<NodeId> move(HostChooser chooser, NodeId from) {
        return chooser.move(Optional.of(from), "eu", Residency.ANYWHERE, true);
    }

    private static ClusterMember member(NodeId node, boolean draining) {
        return new ClusterMember(
                new Site(node, node.name(), ""), ClusterMember.Liveness.ALIVE, draining, Optional.empty());
    }
}

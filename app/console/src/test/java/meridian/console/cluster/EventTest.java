package meridian.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import meridian.server.Json;
import org.junit.jupiter.api.Test;

class EventTest {
    private static ClusterView view(long at, NodeView n1, NodeView n2) {
        return new ClusterView("orders", "n1", at, List.of(n1, n2), List.of());
    }

    private static ObjectNode says(String leader, long uptime) {
        return Json.object().put("leader", leader).put("uptimeMillis", uptime);
    }

    private static List<String> texts(ClusterView before, ClusterView after) {
        return Event.between(before, after).stream().map(Event::text).toList();
    }

    @Test
    void failures_recoveries_restarts_and_leader_changes_are_detected() {
        NodeView n1 = NodeView.neverSeen("n1", "").responses(says("n2", 100), 1000);
        NodeView n2 = NodeView.neverSeen("n2", "").responses(says("n2", 100), 1000);
        NodeView gone = n2.isSilent(false, false, 2000);
        NodeView back = gone.responses(says("n1", 10), 3000);

        assertThat(gone.state()).isEqualTo(NodeView.State.DOWN);
        assertThat(gone.since()).isEqualTo(2000);
        assertThat(texts(view(1000, n1, n2), view(2000, n1.responses(says("n1", 200), 2000), gone)))
                .containsExactly("n2 is unreachable", "n1 became leader");
        assertThat(texts(view(2000, n1, gone), view(3000, n1, back))).containsExactly("n2 is back");
        assertThat(texts(view(1000, n1, n2), view(3000, n1, back))).containsExactly("n2 was restarted");
    }

    @Test
    void the_first_poll_produces_no_events() {
        NodeView known = NodeView.neverSeen("n1", "").responses(says("", 1), 1000);
        NodeView missing = NodeView.neverSeen("n2", "").isSilent(false, false, 1000);

        assertThat(texts(
                        view(0, NodeView.neverSeen("n1", ""), NodeView.neverSeen("n2", "")),
                        view(1000, known, missing)))
                .isEmpty();
        assertThat(missing.since()).isZero();
    }

    @Test
    void no_peer_is_reported_down_during_startup() {
        NodeView n2 = NodeView.neverSeen("n2", "").responses(says("n2", 100), 1000);

        assertThat(n2.isSilent(false, true, 900_000).isUp()).isTrue();
        assertThat(n2.isSilent(false, false, 900_000).isUp()).isFalse();
    }

    @Test
    void a_reconnected_node_that_has_not_responded_yet_produces_no_event() {
        NodeView n1 = NodeView.neverSeen("n1", "").responses(says("n1", 100), 1000);
        NodeView gone =
                NodeView.neverSeen("n2", "").responses(says("n1", 100), 1000).isSilent(false, false, 2000);
        NodeView starting = gone.isSilent(true, false, 3000);

        assertThat(starting.state()).isEqualTo(NodeView.State.UNKNOWN);
        assertThat(texts(view(2000, n1, gone), view(3000, n1, starting))).isEmpty();
        assertThat(texts(view(3000, n1, starting), view(4000, n1, starting.responses(says("n1", 5), 4000))))
                .containsExactly("n2 is back");
    }

    @Test
    void a_connected_node_may_be_unresponsive_briefly() {
        NodeView n2 = NodeView.neverSeen("n2", "").responses(says("n2", 100), 1000);

        assertThat(n2.isSilent(true, false, 5000).isUp()).isTrue();
        assertThat(n2.isSilent(true, false, 17_000).state()).isEqualTo(NodeView.State.UNKNOWN);
    }
}

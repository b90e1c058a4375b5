package meridian.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import meridian.console.Json;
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
    void ends_returns_restarts_and_leaders_are_noticed() {
        NodeView n1 = NodeView.neverSeen("n1", "").answers(says("n2", 100), 1000);
        NodeView n2 = NodeView.neverSeen("n2", "").answers(says("n2", 100), 1000);
        NodeView gone = n2.isSilent(false, false, 2000);
        NodeView back = gone.answers(says("n1", 10), 3000);

        assertThat(gone.state()).isEqualTo(NodeView.State.DOWN);
        assertThat(gone.since()).isEqualTo(2000);
        assertThat(texts(view(1000, n1, n2), view(2000, n1.answers(says("n1", 200), 2000), gone)))
                .containsExactly("n2 is unreachable", "n1 leads");
        assertThat(texts(view(2000, n1, gone), view(3000, n1, back))).containsExactly("n2 is back");
        assertThat(texts(view(1000, n1, n2), view(3000, n1, back))).containsExactly("n2 was restarted");
    }

    @Test
    void who_starts_does_not_take_its_first_look_for_news() {
        NodeView known = NodeView.neverSeen("n1", "").answers(says("", 1), 1000);
        NodeView missing = NodeView.neverSeen("n2", "").isSilent(false, false, 1000);

        assertThat(texts(
                        view(0, NodeView.neverSeen("n1", ""), NodeView.neverSeen("n2", "")),
                        view(1000, known, missing)))
                .isEmpty();
        assertThat(missing.since()).isZero();
    }

    @Test
    void who_starts_takes_nobody_for_dead_before_it_has_looked_for_them() {
        NodeView n2 = NodeView.neverSeen("n2", "").answers(says("n2", 100), 1000);

        assertThat(n2.isSilent(false, true, 900_000).isUp()).isTrue();
        assertThat(n2.isSilent(false, false, 900_000).isUp()).isFalse();
    }

    @Test
    void who_comes_back_and_says_nothing_yet_is_no_news() {
        NodeView n1 = NodeView.neverSeen("n1", "").answers(says("n1", 100), 1000);
        NodeView gone =
                NodeView.neverSeen("n2", "").answers(says("n1", 100), 1000).isSilent(false, false, 2000);
        NodeView starting = gone.isSilent(true, false, 3000);

        assertThat(starting.state()).isEqualTo(NodeView.State.UNKNOWN);
        assertThat(texts(view(2000, n1, gone), view(3000, n1, starting))).isEmpty();
        assertThat(texts(view(3000, n1, starting), view(4000, n1, starting.answers(says("n1", 5), 4000))))
                .containsExactly("n2 is back");
    }

    @Test
    void a_node_that_is_connected_may_be_silent_for_a_while() {
        NodeView n2 = NodeView.neverSeen("n2", "").answers(says("n2", 100), 1000);

        assertThat(n2.isSilent(true, false, 5000).isUp()).isTrue();
        assertThat(n2.isSilent(true, false, 17_000).state()).isEqualTo(NodeView.State.UNKNOWN);
    }
}

package meridian.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import meridian.client.internal.Channels;
import meridian.client.internal.Endpoint;
import meridian.client.internal.Endpoints;
import meridian.client.internal.Idempotency;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which node gets which request. */
@Tag("node")
@Timeout(120)
class NodeChoiceTest {
    private List<ScriptedNode> nodes;
    private Meridian client;

    @BeforeEach
    void start() throws IOException {
        nodes = List.of(new ScriptedNode(), new ScriptedNode(), new ScriptedNode());
        nodesSay(2, 1);
        client = Meridian.builder(addresses())
                .leaderCheckInterval(Duration.ofMillis(20))
                .nodeRest(Duration.ofMillis(20), Duration.ofMillis(20))
                .connect();
    }

    @AfterEach
    void stop() {
        client.close();
        nodes.forEach(ScriptedNode::close);
    }

    private String addresses() {
        return nodes.stream().map(ScriptedNode::address).collect(Collectors.joining(","));
    }

    /** Members are counted from 1. */
    private void nodesSay(long leader, long term) {
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).says(i + 1, leader, term);
        }
    }

    /** Which node a write went to, counted from 1. */
    private int written() {
        List<Integer> before = requested();
        client.kv().put("k", "v");
        List<Integer> after = requested();
        for (int i = 0; i < nodes.size(); i++) {
            if (after.get(i) > before.get(i)) {
                return i + 1;
            }
        }
        throw new AssertionError("no node got the request");
    }

    private List<Integer> requested() {
        return nodes.stream().map(ScriptedNode::requested).toList();
    }

    /** More often than by chance, without knowing the leader. */
    private void awaitWritesAt(int node) {
        Await.until("writes go to " + node, () -> {
            for (int i = 0; i < 10; i++) {
                if (written() != node) {
                    return false;
                }
            }
            return true;
        });
    }

    @Test
    void writes_go_to_the_leader_and_follow_it() {
        awaitWritesAt(2);
        nodesSay(3, 2);
        awaitWritesAt(3);
    }

    @Test
    void of_two_leaders_the_later_term_wins() {
        nodes.get(0).says(1, 1, 7);
        nodes.get(2).says(3, 3, 8);
        awaitWritesAt(3);
    }

    @Test
    void reads_are_round_robin() {
        awaitWritesAt(2);
        List<Integer> before = requested();
        for (int i = 0; i < 30; i++) {
            client.kv().get("k");
        }
        for (int i = 0; i < nodes.size(); i++) {
            assertThat(requested().get(i) - before.get(i)).isEqualTo(10);
        }
    }

    @Test
    void while_the_leader_refuses_other_nodes_are_tried() {
        awaitWritesAt(2);
        for (int i = 0; i < 3; i++) {
            nodes.get(1).fail(Status.UNAVAILABLE, "etcdserver: server stopped");
        }
        client.kv().put("k", "v");
        awaitWritesAt(2);
    }

    /** A node that is considered healthy again too soon does not use up all attempts. */
    @Test
    void a_failed_attempt_is_retried_on_another_node() {
        List<Endpoint> all = nodes.stream().map(NodeChoiceTest::endpoint).toList();
        try (Endpoints endpoints = new Endpoints(all);
                Endpoints single = new Endpoints(all.subList(0, 1))) {
            all.getFirst().isMember(1);
            endpoints.isLedBy(1);
            assertThat(endpoints.next(Idempotency.WRITE, null)).isSameAs(all.getFirst());
            for (int i = 0; i < 10; i++) {
                assertThat(endpoints.next(Idempotency.WRITE, all.getFirst())).isNotSameAs(all.getFirst());
                assertThat(endpoints.next(Idempotency.READ, all.getLast())).isNotSameAs(all.getLast());
            }
            assertThat(single.next(Idempotency.WRITE, all.getFirst())).isSameAs(all.getFirst());
        }
    }

    private static Endpoint endpoint(ScriptedNode node) {
        return Channels.open(node.address(), null, Settings.DEFAULT, "test", "", Runnable::run);
    }

    @Test
    void a_failed_node_is_avoided_for_a_while() {
        // No node reports a leader, which would mark it healthy again.
        nodesSay(0, 1);
        try (Meridian slow = Meridian.builder(
                        nodes.stream().limit(2).map(ScriptedNode::address).collect(Collectors.joining(",")))
                .leaderCheckInterval(Duration.ofHours(1))
                .nodeRest(Duration.ofHours(1), Duration.ofHours(1))
                .connect()) {
            nodes.getFirst().fail(Status.UNAVAILABLE, "etcdserver: server stopped");
            for (int i = 0; i < 20; i++) {
                slow.kv().get("k");
            }
            assertThat(nodes.getFirst().requested()).isEqualTo(1);
            assertThat(nodes.get(1).requested()).isEqualTo(20);
        }
    }
}

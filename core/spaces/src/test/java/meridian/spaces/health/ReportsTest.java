package meridian.spaces.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.paxos.Proposer;
import meridian.testkit.Simulation;
import org.junit.jupiter.api.Test;

class ReportsTest {
    private static final NodeId ONE = new NodeId("n1");
    private static final NodeId OTHER = new NodeId("n2");

    private final Simulation time = new Simulation(1);
    private final List<Reports.Update> sent = new ArrayList<>();
    private final Set<NodeId> alive = new TreeSet<>(Set.of(ONE, OTHER));
    private final Reports sender = start(ONE);
    private Reports receiver = start(OTHER);
    private boolean losesResponses;

    private Reports start(NodeId self) {
        return new Reports(
                self,
                new Reports.Peers() {
                    @Override
                    public Set<NodeId> alive() {
                        return alive;
                    }

                    @Override
                    public CompletableFuture<Boolean> send(NodeId to, Reports.Update update) {
                        sent.add(update);
                        boolean accepted =
                                (to.equals(ONE) ? sender : receiver).receive(Reports.Update.decode(update.encode()));
                        return losesResponses
                                ? CompletableFuture.failedFuture(new TimeoutException())
                                : CompletableFuture.completedFuture(accepted);
                    }
                },
                time.ticker(),
                time.fork());
    }

    private static Map<Integer, NodeState.Progress> applied(long... indexes) {
        return IntStream.range(0, indexes.length)
                .boxed()
                .collect(Collectors.toMap(
                        group -> group, group -> new NodeState.Progress(1, indexes[group], Proposer.Counts.NONE)));
    }

    private Map<Integer, NodeState.Progress> received() {
        return Objects.requireNonNull(receiver.received().get(ONE)).groups();
    }

    @Test
    void only_the_replicas_that_have_changed_are_sent() {
        Stream.of(applied(1, 1, 1), applied(1, 1, 1), applied(1, 2)).forEach(sender::publish);

        assertThat(sent).extracting(update -> update.changed().groups().size()).containsExactly(3, 1);
        assertThat(received()).isEqualTo(applied(1, 2));
    }

    @Test
    void a_node_that_has_restarted_gets_everything_without_waiting() {
        sender.publish(applied(1, 1));
        receiver = start(OTHER);

        receiver.publish(Map.of());
        Stream.of(applied(1, 1), applied(1, 1)).forEach(sender::publish);

        assertThat(received()).isEqualTo(applied(1, 1));
    }

    @Test
    void a_change_that_is_taken_back_after_a_lost_response_arrives() {
        sender.publish(applied(1));
        losesResponses = true;

        Stream.of(applied(1, 1), applied(1)).forEach(sender::publish);

        assertThat(received()).isEqualTo(applied(1));
    }

    @Test
    void the_report_of_a_suspected_or_silent_node_does_not_count() {
        sender.publish(applied(1));

        alive.remove(ONE);
        assertThat(receiver.received()).containsOnlyKeys(OTHER);
        alive.add(ONE);
        assertThat(receiver.received()).containsKey(ONE);
        time.runFor(Duration.ofMinutes(1));
        assertThat(receiver.received()).containsOnlyKeys(OTHER);
    }
}

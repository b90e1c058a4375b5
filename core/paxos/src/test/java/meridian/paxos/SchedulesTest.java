package meridian.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.paxos.SimulatedCluster.Ask;
import meridian.paxos.SimulatedCluster.Ask.Kind;
import meridian.testkit.Simulation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The schedules that break the naive form of the protocol. Each is run with and without its bug. Acceptors are 0, 1 and
 * 2.
 */
class SchedulesTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private static void check(Mistake mistake, Consumer<Script> schedule) {
        Script right = new Script(Mistake.NONE);
        schedule.accept(right);
        right.cluster.requireLinearizable();
        Script wrong = new Script(mistake);
        schedule.accept(wrong);
        assertThatThrownBy(wrong.cluster::requireLinearizable).hasMessageContaining("Violation");
    }

    @Test
    void a_minority_accept_does_not_undo_a_write_after_a_change_of_acceptors() {
        check(Mistake.BALLOT_WITHOUT_EPOCH, script -> {
            SimulatedCluster cluster = script.cluster;
            script.reach((to, request) -> to == 1 || (to == 0 && request instanceof Request.Prepare));
            script.request(4, Kind.CREATE, "old");
            cluster.nodes.get(4).crash();
            // A promise without a state need not be listed.
            cluster.nodes.get(0).storage.remove(Bytes.utf8("k"));
            script.reach((to, _) -> to != 1);
            cluster.publish(cluster.catalogue.joint(
                    Stream.of(1, 2, 3).map(i -> cluster.nodes.get(i).id()).toList()));
            cluster.nodes.get(0).proposer.migrate(KeyRange.ALL, _ -> cluster.publish(cluster.catalogue.completed()));
            cluster.simulation.runUntilQuiet();
            cluster.nodes.get(3).clockOffsetMillis = -60_000;
            script.request(3, Kind.PUT, "new");
            script.readWithout(3);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void an_altered_value_is_not_read(int acceptor) {
        Script script = withAlteredValue(acceptor);
        script.request(3, Kind.GET, "");
        script.cluster.nodes.get(3).proposer.change(KEY, Change.IDENTITY, _ -> {});
        script.cluster.simulation.runUntilQuiet();
        script.readWithout(0);

        script.cluster.requireLinearizable();
    }

    @Test
    void an_altered_value_is_found_and_repaired() {
        Script script = withAlteredValue(0);
        List<Outcome<List<String>>> differing = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            script.cluster
                    .nodes
                    .get(3)
                    .proposer
                    .verify(
                            KEY,
                            outcome -> differing.add(
                                    outcome.map(result -> result.verdict().differing())));
            script.cluster.simulation.runUntilQuiet();
        }
        script.readWithout(1);

        assertThat(differing)
                .isEqualTo(List.of(
                        Outcome.applied(List.of(
                                script.cluster.nodes.getFirst().id().node().name())),
                        Outcome.applied(List.of())));
        script.cluster.requireLinearizable();
    }

    private static Script withAlteredValue(int acceptor) {
        Script script = new Script(Mistake.NONE);
        script.reach((_, _) -> true);
        script.request(4, Kind.PUT, "right");
        AcceptorStorage storage = script.cluster.nodes.get(acceptor).storage;
        Register stored = storage.get(KEY).orElseThrow();
        Content wrong =
                Content.ABSENT.put(Bytes.utf8("wrong"), stored.state().content().modRevision());
        storage.put(
                KEY,
                new Register(
                        stored.promised(),
                        stored.accepted(),
                        new RegisterState(
                                wrong, stored.state().writes(), stored.state().since())));
        return script;
    }

    @Test
    void a_retry_that_the_key_has_forgotten_is_not_applied_again() {
        check(Mistake.FORGOTTEN_WRITE_APPLIED_AGAIN, script -> {
            script.putWithoutAnswer();
            List.of(0, 1, 2).forEach(node -> script.request(node, Kind.PUT, "by " + node));
            script.cluster.simulation.runUntilQuiet();
            script.readWithout(0);
        });
    }

    @Test
    void a_retry_does_not_bring_back_a_key_that_was_deleted_and_removed() {
        check(Mistake.REMOVAL_WITHOUT_FLOOR, script -> {
            script.putWithoutAnswer();
            script.request(0, Kind.DELETE, "");
            SimulatedCluster.Node sweeper = script.cluster.nodes.getFirst();
            new TombstoneSweep(sweeper, sweeper.id(), Duration.ZERO, () -> {}).start();
            script.cluster.simulation.runFor(Duration.ofMillis(20));
            assertThat(script.cluster.nodes)
                    .allMatch(node -> node.storage.scan(KeyRange.ALL, 1).isEmpty());
            script.cluster.simulation.runUntilQuiet();
            script.readWithout(0);
        });
    }

    @Test
    void a_retry_that_finds_its_write_on_a_minority_finishes_the_round() {
        check(Mistake.FOUND_WRITE_ANSWERED_AT_ONCE, script -> {
            script.reach((to, request) -> to == 0 || request instanceof Request.Prepare);
            script.request(4, Kind.PUT, "v");
            script.reach((to, _) -> to != 2);
            script.cluster.simulation.runUntilQuiet();
            script.readWithout(0);
        });
    }

    private static final class Script {
        private static final List<Duration> SOON = List.of(Duration.ofMillis(1));
        private final SimulatedCluster cluster;

        Script(Mistake mistake) {
            cluster = new SimulatedCluster(new Simulation(1), 3, 2, mistake);
        }

        void reach(BiPredicate<Integer, Request> arrives) {
            cluster.network = (_, to, message) ->
                    message instanceof Request request && !arrives.test(to, request) ? List.of() : SOON;
        }

        /** Returns before any retry. */
        void request(int node, Kind kind, String value) {
            cluster.nodes.get(node).request(new Ask(kind, "k", value));
            cluster.simulation.runFor(Duration.ofMillis(20));
        }

        void putWithoutAnswer() {
            cluster.network = (_, _, message) -> message instanceof Response.Done ? List.of() : SOON;
            request(4, Kind.PUT, "v");
            reach((_, _) -> true);
        }

        void readWithout(int acceptor) {
            reach((to, _) -> to != acceptor);
            request(2, Kind.GET, "");
            cluster.simulation.runUntilQuiet();
        }
    }
}

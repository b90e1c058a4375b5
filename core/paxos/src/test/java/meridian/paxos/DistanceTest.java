package meridian.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import meridian.paxos.SimulatedCluster.Ask;
import meridian.testkit.Simulation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three regions, 80, 150 and 220 ms apart, in simulated time. */
class DistanceTest {
    private static final int[][] ONE_WAY_MILLIS = {{0, 40, 110}, {40, 0, 75}, {110, 75, 0}};

    private static SimulatedCluster regions(long seed, int lost) {
        SimulatedCluster cluster = new SimulatedCluster(new Simulation(seed), 3, 16, Mistake.NONE);
        cluster.network =
                (from, to, _) -> to == lost ? List.of() : List.of(Duration.ofMillis(ONE_WAY_MILLIS[from][to]));
        return cluster;
    }

    private static long millis(SimulatedCluster cluster, int node, Ask.Kind kind) {
        Duration begin = cluster.simulation.now();
        var requested = cluster.nodes.get(node).request(new Ask(kind, "k", "v"));
        cluster.simulation.runUntil(requested::isDone, Duration.ofMinutes(1));
        long millis = cluster.simulation.now().minus(begin).toMillis();
        cluster.simulation.runUntilQuiet();
        return millis;
    }

    @ParameterizedTest
    @CsvSource({"0, -1, 80", "1, -1, 80", "2, -1, 150", "0, 1, 220", "1, 0, 150"})
    void only_the_first_write_takes_two_round_trips(int node, int lost, long roundTrip) {
        SimulatedCluster cluster = regions(1, lost);
        assertThat(Stream.of(Ask.Kind.APPEND, Ask.Kind.APPEND, Ask.Kind.GET, Ask.Kind.DELETE)
                        .map(kind -> millis(cluster, node, kind)))
                .containsExactly(2 * roundTrip, roundTrip, roundTrip, roundTrip);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 50", "4, -50", "5, 60000", "6, -60000"})
    void a_hot_key_is_shared_within_a_factor_of_three(long seed, long clockOffsetMillis) {
        SimulatedCluster cluster = regions(seed, -1);
        cluster.nodes.get(2).clockOffsetMillis = clockOffsetMillis;
        List<SimulatedCluster.Node> writers = cluster.nodes.subList(0, 3);
        writers.forEach(DistanceTest::keepWriting);
        cluster.simulation.runFor(Duration.ofMinutes(2));
        List<Proposer.Counts> counts =
                writers.stream().map(node -> node.proposer.counts()).toList();
        System.out.println(counts);
        long most = counts.stream().mapToLong(Proposer.Counts::proposals).max().orElseThrow();
        assertThat(counts)
                .allMatch(each -> each.failures() == 0 && each.proposals() > 60 && 3 * each.proposals() >= most);
    }

    private static void keepWriting(SimulatedCluster.Node node) {
        node.request(new Ask(Ask.Kind.PUT, "k", Long.toString(node.nanos())))
                .thenRun(() -> node.after(Duration.ofMillis(1), () -> keepWriting(node)));
    }
}

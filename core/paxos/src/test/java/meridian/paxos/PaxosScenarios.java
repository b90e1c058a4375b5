package meridian.paxos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.paxos.SimulatedCluster.Ask;
import meridian.paxos.SimulatedCluster.Node;
import meridian.testkit.Canary;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/** Short histories of a few registers. Each seed has its own mix of faults, so that some have much of one. */
public final class PaxosScenarios {
    public static final Scenario PAXOS = new Scenario("paxos", (seed, _) -> new World(seed, Mistake.NONE));

    private PaxosScenarios() {}

    /** A ballot without its epoch takes too many seeds: it has a schedule in {@code SchedulesTest}. */
    public static List<Canary> canaries() {
        return Stream.of(Mistake.values())
                .filter(each -> each != Mistake.NONE && each != Mistake.BALLOT_WITHOUT_EPOCH)
                .map(mistake -> new Canary(
                        new Scenario(
                                "paxos-"
                                        + mistake.name()
                                                .toLowerCase(Locale.ROOT)
                                                .replace('_', '-'),
                                (seed, _) -> new World(seed, mistake)),
                        20_000,
                        List.of("not linearizable: Violation")))
                .toList();
    }

    private static final class World implements Scenario.Run {
        private static final int OPERATIONS = 14;

        private final Simulation simulation;
        private final SeededRandomness random;
        private final SimulatedCluster cluster;
        private final Mistake mistake;
        private final List<String> keys;
        private final Duration length;
        private final List<Configuration> published = new ArrayList<>();
        private final Set<List<Integer>> cuts = new HashSet<>();

        World(long seed, Mistake mistake) {
            this.mistake = mistake;
            simulation = new Simulation(seed);
            random = simulation.fork();
            cluster = new SimulatedCluster(
                    simulation, random.chance(0.85) ? 3 : 5, random.pick(List.of(1, 2, 16)), mistake);
            keys = random.chance(0.7) ? List.of("a") : List.of("a", "b", "c");
            length = Duration.ofMillis(random.pick(List.of(60, 300, 1500)));
            published.add(cluster.catalogue);
        }

        @Override
        public void play() {
            SimulatedCluster.Network calm = cluster.network;
            double error = random.pick(List.of(0.0, 0.03, 0.15));
            cluster.network = (from, to, _) -> cuts.contains(List.of(from, to)) ? List.of() : delays(error);
            for (int i = 0; i < OPERATIONS; i++) {
                Ask request = new Ask(
                        random.pick(List.of(Ask.Kind.values())), random.pick(keys), Character.toString('A' + i));
                sometime(node -> node.request(request));
            }
            plan("power lost", 12, this::crash);
            plan("clock jump", 4, node -> node.clockOffsetMillis = random.between(-100_000, 100_000));
            plan("link cut", 4, this::cut);
            plan(
                    "tombstone sweep",
                    10,
                    node -> new TombstoneSweep(node, random.pick(node.known.all()), Duration.ZERO, () -> {}).start());
            plan("step in a change of acceptors", 8, this::reconfigure);
            if (random.chance(0.2)) {
                sometime(this::loseFolder);
            }
            simulation.runFor(length.multipliedBy(2));
            cluster.network = calm;
            cluster.publish(cluster.catalogue);
            simulation.runUntilQuiet();
            var last = keys.stream()
                    .map(key -> random.pick(cluster.nodes).request(new Ask(Ask.Kind.GET, key, "")))
                    .toList();
            simulation.runUntilQuiet();
            cluster.requireLinearizable();
            Invariant.check(
                    last.stream().allMatch(read -> read.resultNow() instanceof Outcome.Applied),
                    "all is calm, and a read fails: %s",
                    last);
        }

        private List<Duration> delays(double error) {
            Duration usual = random.between(Duration.ZERO, Duration.ofMillis(6));
            if (!random.chance(error)) {
                return List.of(usual);
            }
            simulation.fault("message lost, late or repeated");
            Duration late = random.between(usual, length);
            return random.pick(List.of(List.of(), List.of(late), List.of(usual, late)));
        }

        private void sometime(Consumer<Node> action) {
            simulation.after(random.between(Duration.ZERO, length), () -> action.accept(random.pick(cluster.nodes)));
        }

        private void plan(String fault, int most, Consumer<Node> action) {
            for (int left = random.chance(0.5) ? 0 : 1 + random.nextInt(most); left > 0; left--) {
                sometime(node -> {
                    simulation.fault(fault);
                    simulation.note("n" + node.number + " " + fault);
                    action.accept(node);
                });
            }
        }

        /** It may come back with an old catalogue. */
        private void crash(Node node) {
            node.crash();
            node.known = random.pick(published);
            inform(node);
        }

        private void loseFolder(Node node) {
            simulation.fault("folder lost");
            node.loseFolder();
        }

        private void cut(Node node) {
            List<Integer> link = List.of(node.number, random.nextInt(cluster.nodes.size()));
            cuts.add(link);
            sometime(_ -> cuts.remove(link));
        }

        private void reconfigure(Node node) {
            if (!cluster.catalogue.isJoint()) {
                Configuration joint = cluster.catalogue.joint(Stream.generate(() -> random.pick(cluster.nodes))
                        .distinct()
                        .limit(cluster.catalogue.acceptors().size())
                        .map(Node::id)
                        .toList());
                publish(mistake == Mistake.NO_JOINT_EPOCH ? joint.completed() : joint);
            } else if (random.chance(0.3)) {
                publish(cluster.catalogue.aborted());
            }
            Configuration current = cluster.catalogue;
            if (current.isJoint()) {
                node.known = current;
                node.proposer.migrate(KeyRange.ALL, rest -> {
                    if (rest.isEmpty() && cluster.catalogue.equals(current)) {
                        simulation.fault("acceptors changed");
                        publish(current.completed());
                    }
                });
            }
        }

        private void publish(Configuration next) {
            cluster.catalogue = next;
            published.add(next);
            cluster.nodes.forEach(this::inform);
        }

        private void inform(Node node) {
            simulation.after(random.between(Duration.ZERO, length.dividedBy(4)), () -> {
                node.known = cluster.catalogue;
                if (random.chance(0.5) && node.known.all().stream().noneMatch(each -> cluster.node(each) == node)) {
                    node.acceptor().retire(node.known.epoch());
                }
            });
        }

        @Override
        public Simulation simulation() {
            return simulation;
        }

        @Override
        public Scenario.Traffic traffic() {
            return Scenario.Traffic.of(cluster.history);
        }

        @Override
        public void close() {}
    }
}

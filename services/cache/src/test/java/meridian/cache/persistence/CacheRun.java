package meridian.cache.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.cache.cluster.Contents;
import meridian.cache.engine.Persistence;
import meridian.cache.persistence.CacheScenarios.Bug;
import meridian.cache.persistence.SimulatedShard.Node;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/**
 * Runs one shard on five nodes under arbitrary and conflicting shard maps, partitions, crashes, power losses and one
 * lost disk. Every node that serves gets writes. In the end all copies must have each acknowledged write exactly once.
 */
final class CacheRun implements Scenario.Run {
    static final String LOST = "acknowledged writes that were lost";

    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
    private static final int STEPS = 3000;
    private static final Duration STEP = Duration.ofSeconds(1).dividedBy(PersistentShard.POLLS_PER_SECOND);

    private final Simulation simulation;
    private final SeededRandomness random;
    private final SimulatedShard five;
    private final Set<String> acknowledged = new TreeSet<>();
    private long writes;

    CacheRun(long seed, Bug bug) {
        simulation = new Simulation(seed);
        random = new SeededRandomness(seed);
        five = new SimulatedShard(
                seed,
                bug == Bug.REPLY_BEFORE_COMMIT ? Persistence.Mode.EVERYSEC : Persistence.Mode.ALWAYS,
                NODES.toArray(String[]::new));
        five.bug = bug;
    }

    @Override
    public void play() {
        five.elect("a", "b", "c");
        int diskLoss = random.nextInt(STEPS);
        IntStream.range(0, STEPS)
                .forEach(step -> simulation.after(STEP.multipliedBy(step), () -> step(step, step == diskLoss)));
        simulation.runUntilQuiet();

        NODES.forEach(five::losePower);
        // A message that is still in flight could otherwise delete the copy that is about to be nominated.
        five.run(Integer.MAX_VALUE);
        Node newest = five.nodes.values().stream()
                .reduce((one, other) -> one.shard.position().isAfter(other.shard.position()) ? one : other)
                .orElseThrow();
        Map<String, String> contents = Contents.of(five.elect(newest.self(), NODES.toArray(String[]::new)).cache);
        assertThat(acknowledged).isNotEmpty();
        assertThat(acknowledged.stream().filter(key -> !contents.containsKey("0/" + key)))
                .as(LOST)
                .isEmpty();
        five.nodes.values().forEach(node -> assertThat(Contents.of(node.cache)).isEqualTo(contents));
        assertThat(Set.copyOf(contents.values())).as("each was applied once").hasSize(1);
    }

    private void step(int step, boolean losesDisk) {
        for (Node node : five.nodes.values()) {
            String key = node.self() + step;
            if (node.shard.isServing()) {
                writes++;
                node.request("incr", key).thenRun(() -> {
                    acknowledged.add(key);
                    simulation.note("acknowledged " + key);
                });
            }
        }
        five.run(random.nextInt(60));
        five.poll();
        injectFault();
        if (losesDisk) {
            fault("lost disk", random.pick(NODES), five::loseDisk);
        }
    }

    private void injectFault() {
        String any = random.pick(NODES);
        switch (random.nextInt(200)) {
            case 0 -> NODES.forEach(node -> fault("power loss", node, five::losePower));
            case 1, 2 -> fault("power loss", any, five::losePower);
            case 3 -> fault("crash", any, node -> five.restart(node, five.node(node).disk));
            case 4, 5, 6, 7, 8, 9 -> fault("cut", any, node -> five.node(node).cut = true);
            case 10, 11, 12, 13, 14 -> {
                simulation.note("healed");
                five.nodes.values().forEach(node -> node.cut = false);
            }
            case 15, 16, 17, 18, 19, 20, 21, 22, 23, 24 ->
                fault("move", any, node -> five.assign(node, random.pick(NODES), random.pick(NODES)));
            case 25, 26, 27 -> fault("second primary", any, five::nominate);
            default -> {}
        }
    }

    private void fault(String kind, String node, Consumer<String> inject) {
        simulation.fault(kind);
        simulation.note(kind + " " + node);
        inject.accept(node);
    }

    @Override
    public Simulation simulation() {
        return simulation;
    }

    @Override
    public Scenario.Traffic traffic() {
        return new Scenario.Traffic(writes, writes - acknowledged.size());
    }

    @Override
    public void close() {}
}

package meridian.detection;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.CheckDefinition;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Probe;
import meridian.registry.catalog.Ref;
import meridian.registry.write.CatalogCommand;
import meridian.testkit.Scenario;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/**
 * Three or five nodes go through each fault once, and instances end during each. It counts both kinds of error: something
 * healthy is declared dead, or something dead is detected late.
 */
final class DetectionRun implements Scenario.Run {
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration BOUND = INTERVAL.plusSeconds(1);
    private static final Duration SETTLING = Duration.ofSeconds(10);
    private static final Duration FAULT_LENGTH = Duration.ofSeconds(40);
    private static final Duration STEP = Duration.ofSeconds(1);
    private static final double LOSS = 0.2;

    private final World world;
    private final Simulation simulation;
    private final SeededRandomness randomness;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<String> falsePositives = new ArrayList<>();
    private final List<String> late = new ArrayList<>();
    private int instances;

    private enum Fault {
        NONE,
        PACKET_LOSS,
        PAUSE,
        LINK_BETWEEN_NODES,
        LINK_TO_INSTANCES
    }

    /** How an instance shows that it has ended. */
    private enum Ending {
        REFUSING,
        SILENT,
        EXPIRING
    }

    DetectionRun(long seed, DetectionScenarios.Bug bug) {
        this.world = new World(seed, bug);
        this.simulation = world.simulation;
        this.randomness = simulation.fork();
    }

    @Override
    public void play() {
        IntStream.rangeClosed(1, randomness.pick(List.of(3, 5)))
                .forEach(number -> nodes.add(new SimulatedNode(new NodeId("n" + number), world, nodes)));
        world.onChange(this::changed);
        for (SimulatedNode node : nodes) {
            world.commit(new CatalogCommand.PutNode(
                    new CatalogNode(NodeRef.of(node.site()), "", node.self().name(), Map.of(), Map.of(), true), true));
            Stream.of(Ending.REFUSING, Ending.EXPIRING).forEach(kind -> register(kind, node));
        }
        checkNodes();
        for (List<Fault> left = new ArrayList<>(List.of(Fault.values())); !left.isEmpty(); ) {
            simulation.runFor(SETTLING);
            endure(left.remove(randomness.nextInt(left.size())));
        }
        simulation.runFor(SETTLING);
        if (!falsePositives.isEmpty() || !late.isEmpty()) {
            throw new AssertionError("%d false positives and %d late detections: %s"
                    .formatted(
                            falsePositives.size(),
                            late.size(),
                            Stream.concat(falsePositives.stream(), late.stream())
                                    .distinct()
                                    .toList()));
        }
    }

    private void endure(Fault fault) {
        SimulatedNode victim = randomness.pick(nodes.subList(1, nodes.size()));
        simulation.note(fault + " at " + victim.self());
        switch (fault) {
            case NONE -> {}
            case PACKET_LOSS -> world.network.set(LOSS);
            case PAUSE -> victim.pause(FAULT_LENGTH);
            case LINK_BETWEEN_NODES ->
                world.network.set(
                        0,
                        victim.self(),
                        randomness
                                .pick(nodes.stream()
                                        .filter(each -> each != victim)
                                        .toList())
                                .self());
            case LINK_TO_INSTANCES -> world.network.set(0, victim.self(), LossyNetwork.INSTANCES);
        }
        if (fault != Fault.NONE) {
            simulation.fault(fault.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        }
        // A timeout that is short enough for a silent instance is too short for retransmissions.
        Stream.of(Ending.values())
                .filter(kind -> kind != Ending.SILENT || fault != Fault.PACKET_LOSS)
                .forEach(kind -> {
                    Ref check = register(kind, victim);
                    simulation.after(
                            randomness.between(SETTLING.dividedBy(2), SETTLING),
                            () -> end(check, fault, bound(fault, kind)));
                });
        simulation.runFor(SimulatedNode.DEAD_AFTER.multipliedBy(2));
        if (fault == Fault.PAUSE && !nodes.getFirst().declaresDead(victim)) {
            late.add("dead node " + victim.self());
        }
        simulation.runFor(FAULT_LENGTH.minus(SimulatedNode.DEAD_AFTER.multipliedBy(2)));
        world.network.set(0);
    }

    /** The interval plus a second, except where the guide says that a second fault delays the detection. */
    private static Duration bound(Fault fault, Ending kind) {
        return switch (fault) {
            case NONE, LINK_BETWEEN_NODES, LINK_TO_INSTANCES -> BOUND;
            case PAUSE -> kind == Ending.EXPIRING ? BOUND.plus(SimulatedNode.DEAD_AFTER) : BOUND;
            case PACKET_LOSS -> FAULT_LENGTH.minus(SETTLING);
        };
    }

    private Ref register(Ending kind, SimulatedNode at) {
        Ref ref = new Ref(NodeRef.of(at.site()), kind + "-" + ++instances);
        Probe probe = kind == Ending.EXPIRING ? new Probe.Ttl() : new Probe.Tcp(new Address("instance", 80));
        CheckDefinition definition = new CheckDefinition(
                probe, INTERVAL.toMillis(), kind == Ending.SILENT ? 500 : 2000, 0, CheckDefinition.Thresholds.NONE);
        world.commit(new CatalogCommand.PutInstance(new Instance(
                ref, "web", "instance", 80, List.of(), Map.of(), Map.of(), Instance.Weights.DEFAULT, false, false)));
        world.commit(new CatalogCommand.PutCheck(
                new Check(ref, "", ref.id(), "", definition, Health.PASSING, "registered"), false));
        if (kind == Ending.EXPIRING) {
            sendHeartbeats(ref, randomness.nextInt(nodes.size()));
        }
        return ref;
    }

    /** A client waits for a paused node for longer than its TTL, and then moves on to the next. */
    private void sendHeartbeats(Ref check, int target) {
        SimulatedNode node = nodes.get(target % nodes.size());
        if (node.wasPaused(Duration.ZERO)) {
            simulation.after(INTERVAL.multipliedBy(2), () -> sendHeartbeats(check, target + 1));
        } else if (!world.dead.contains(check.id())) {
            node.runner.heartbeat(check);
            simulation.after(STEP, () -> sendHeartbeats(check, target));
        }
    }

    private void end(Ref check, Fault fault, Duration bound) {
        simulation.note(check.id() + " ends");
        world.dead.add(check.id());
        simulation.after(bound, () -> {
            if (world.catalog().check(check).orElseThrow().row().status() != Health.CRITICAL) {
                late.add("dead instance " + check.id() + " during " + fault);
            }
        });
    }

    private void changed(Check check) {
        simulation.note(check.serviceId() + " is " + check.status());
        if (check.status() == Health.CRITICAL && !world.dead.contains(check.serviceId())) {
            falsePositives.add("healthy instance " + check.serviceId());
        }
    }

    private void checkNodes() {
        for (SimulatedNode observer : nodes) {
            nodes.stream()
                    .filter(node ->
                            !observer.wasPaused(Duration.ZERO) && !node.wasPaused(STEP) && observer.declaresDead(node))
                    .forEach(node -> falsePositives.add("healthy node " + node.self()));
        }
        simulation.after(STEP.dividedBy(4), this::checkNodes);
    }

    @Override
    public Simulation simulation() {
        return simulation;
    }

    @Override
    public Scenario.Traffic traffic() {
        return new Scenario.Traffic(instances, 0);
    }

    @Override
    public void close() {}
}

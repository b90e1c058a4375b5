package meridian.store;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import meridian.access.AccessConfig;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.store.simulation.StoreHost;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;
import meridian.testkit.Faults;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedGroup;
import meridian.testkit.SimulatedReplicator;
import meridian.testkit.Simulation;

/**
 * Stores on three simulated nodes that crash, pause and are partitioned. It is in the store's package because only
 * there can a store be given simulated threads.
 */
public final class SimulatedStores implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration FAULT_EVERY = Duration.ofMillis(200);
    private static final long CLOCK_JUMP_MILLIS_MAX = Duration.ofHours(1).toMillis();
    private static final int HISTORY_BYTES_AT_ONCE = 1 << 20;

    private final Simulation simulation;
    private final SimulatedGroup group;
    private final SeededRandomness randomness;
    private final BiConsumer<NodeId, Life> begins;
    private final Map<NodeId, Life> running = new TreeMap<>();
    private final Set<NodeId> requested = new TreeSet<>();
    private boolean peace;

    /** @param begins called at each start of a node */
    public SimulatedStores(Simulation simulation, Path folder, BiConsumer<NodeId, Life> begins) {
        this.simulation = simulation;
        this.begins = begins;
        this.group = new SimulatedGroup(simulation, new StoreHost(folder), NODES);
        this.randomness = simulation.fork();
        group.faults(Faults.harsh());
        requested.addAll(group.nodes());
        group.nodes().forEach(node -> equip(group.replicator(node).orElseThrow()));
        simulation.after(FAULT_EVERY, this::error);
    }

    /** A node from its start to its crash. */
    public final class Life implements Threads {
        private static final Duration BUSY_MAX = Duration.ofMillis(5);

        private final NodeId node;
        private final SeededRandomness busy = simulation.fork();
        private final StoreMachine machine;
        private final ReplicatedStore store;
        private boolean over;

        private Life(SimulatedReplicator replicator) {
            node = replicator.self();
            machine = (StoreMachine) replicator.machine();
            store = new ReplicatedStore(
                    machine,
                    replicator,
                    StoreConfig.DEFAULT,
                    AccessConfig.DEFAULT,
                    group.clock(node),
                    simulation.ticker(),
                    simulation.fork(),
                    this);
        }

        public Store store() {
            return store;
        }

        /** Runs an action in the node's process, unless it dies before. */
        @Override
        public void later(Duration pause, Runnable action) {
            simulation.after(
                    pause,
                    () -> group.whenAwake(node, () -> {
                        if (!over) {
                            action.run();
                        }
                    }));
        }

        public void soon(Runnable action) {
            later(busy.between(Duration.ZERO, BUSY_MAX), action);
        }

        @Override
        public Executor readers() {
            return this::soon;
        }

        @Override
        public Executor hub() {
            return this::soon;
        }

        @Override
        public void close() {
            over = true;
        }
    }

    /** A running node that clients have not abandoned, if there is one. */
    public Optional<NodeId> anyNode(SeededRandomness chooser) {
        List<NodeId> nodes =
                running.keySet().stream().filter(requested::contains).toList();
        return nodes.isEmpty() ? Optional.empty() : Optional.of(chooser.pick(nodes));
    }

    public Optional<Life> life(NodeId node) {
        return Optional.ofNullable(running.get(node));
    }

    private void equip(SimulatedReplicator replicator) {
        Life life = new Life(replicator);
        life.store.start();
        running.put(life.node, life);
        begins.accept(life.node, life);
    }

    private void start(NodeId node) {
        if (!running.containsKey(node)) {
            equip(group.start(node));
        }
    }

    private void crash(NodeId node) {
        Life gone = running.remove(node);
        if (gone != null) {
            gone.close();
            group.crash(node);
        }
    }

    private void error() {
        if (peace) {
            return;
        }
        simulation.after(FAULT_EVERY, this::error);
        NodeId node = randomness.pick(group.nodes());
        switch ((int) randomness.between(0, 60)) {
            case 0 -> crash(node);
            case 1, 2 -> group.isolate(node);
            case 3, 4 -> group.pause(node);
            case 5, 6 -> group.elect();
            case 7 -> {
                simulation.fault("clock jump");
                group.clock(node)
                        .jump(Duration.ofMillis(randomness.between(-CLOCK_JUMP_MILLIS_MAX, CLOCK_JUMP_MILLIS_MAX)));
            }
            case 8, 9 -> group.cut(node, randomness.pick(group.nodes()));
            default -> mend(node);
        }
    }

    private void mend(NodeId node) {
        switch ((int) randomness.between(0, 8)) {
            case 0 -> start(node);
            case 1 -> group.heal(node);
            case 2 -> group.resume(node);
            default -> group.persist(node);
        }
    }

    /**
     * Stops injecting faults and heals a majority; the other nodes stay as they are, or are partitioned. Clients
     * abandon them: a live session that waits on a paused node would block the queue.
     */
    public List<NodeId> healCore() {
        peace = true;
        group.faults(Faults.none());
        List<NodeId> core = new ArrayList<>(group.nodes());
        while (core.size() > NODES / 2 + 1) {
            NodeId left = randomness.pick(core);
            core.remove(left);
            requested.remove(left);
            if (randomness.chance(0.5)) {
                group.isolate(left);
            }
        }
        simulation.note("peace for " + core);
        core.forEach(this::mendAll);
        return List.copyOf(core);
    }

    public void healAll() {
        simulation.note("peace");
        requested.addAll(group.nodes());
        group.nodes().forEach(this::mendAll);
    }

    private void mendAll(NodeId node) {
        group.heal(node);
        group.resume(node);
        start(node);
    }

    /** The full history, from the leader. */
    public List<WatchEvent> history() {
        Life leader = life(group.leader().orElseThrow()).orElseThrow();
        List<WatchEvent> events = new ArrayList<>();
        try (View view = leader.machine.view()) {
            long upTo = 0;
            while (upTo < view.revision()) {
                Reply<Watcher.Batch> reply = view.changes(upTo + 1, KeyRange.ALL, false, HISTORY_BYTES_AT_ONCE);
                if (!(reply instanceof Reply.Done<Watcher.Batch>(Watcher.Batch batch, Reply.Header _))) {
                    throw new AssertionError("the history is gone: " + reply);
                }
                events.addAll(batch.events());
                upTo = batch.revision();
            }
        }
        return events;
    }

    @Override
    public void close() {
        running.values().forEach(life -> {
            life.close();
            life.machine.close();
        });
        running.clear();
    }
}

package meridian.store.simulation;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import meridian.access.AccessConfig;
import meridian.base.NodeId;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.store.GroupControl;
import meridian.store.ReplicatedStore;
import meridian.store.SimulatedThreads;
import meridian.store.StoreConfig;
import meridian.store.TestStores;
import meridian.store.state.StoreMachine;
import meridian.testkit.SimulatedGroup;
import meridian.testkit.SimulatedReplicator;
import meridian.testkit.Simulation;

/** The stores of one group, in a simulation that may have others. Each node's is opened, killed and closed by itself. */
public final class GroupStores implements AutoCloseable {
    private final Simulation simulation;
    private final SimulatedGroup group;
    private final StoreHost host;
    private final StoreConfig config;
    private final UnaryOperator<Replicator> mistake;
    private final Map<NodeId, Life> running = new TreeMap<>();

    private record Life(ReplicatedStore store, SimulatedThreads threads, SimulatedReplicator replicator) {}

    public GroupStores(
            Simulation simulation,
            Path folder,
            List<Member> members,
            StoreConfig config,
            UnaryOperator<Replicator> mistake) {
        this.simulation = simulation;
        this.config = config;
        this.mistake = mistake;
        this.host = new StoreHost(folder);
        this.group = new SimulatedGroup(simulation, host, members);
    }

    /** Gives an initial member of a shard its first state. */
    public void found(NodeId node, StoreMachine.Seed seed) {
        group.beginAfter(host.found(node, seed));
    }

    public SimulatedGroup group() {
        return group;
    }

    /** Empty if it is not open on that node. */
    public Optional<GroupControl> at(NodeId node) {
        return Optional.ofNullable(running.get(node)).map(life -> life.store.control());
    }

    /** Unless it is open there. */
    public void open(NodeId node) {
        if (!running.containsKey(node)) {
            SimulatedReplicator replicator = group.start(node);
            SimulatedThreads threads = new SimulatedThreads(simulation);
            ReplicatedStore store = TestStores.start(
                    (StoreMachine) replicator.machine(),
                    mistake.apply(replicator),
                    config,
                    AccessConfig.DEFAULT,
                    group.clock(node),
                    simulation.ticker(),
                    simulation.fork(),
                    threads);
            running.put(node, new Life(store, threads, replicator));
        }
    }

    public void crash(NodeId node) {
        Life life = running.remove(node);
        if (life != null) {
            life.threads.close();
            group.crash(node);
        }
    }

    public void close(NodeId node) {
        Life life = running.remove(node);
        if (life != null) {
            life.store.close();
            life.replicator.close();
            ((StoreMachine) life.replicator.machine()).close();
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::close);
    }
}

package meridian.store;

import static meridian.store.MachineFixture.bytes;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import meridian.access.AccessConfig;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.raft.StateMachine;
import meridian.store.log.FeatureLevel;
import meridian.store.state.StoreMachine;
import meridian.testkit.Host;
import meridian.testkit.SimulatedGroup;
import meridian.testkit.Simulation;

/** Stores on simulated nodes, without faults unless the test injects them. */
public final class StoreGroup implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Simulation simulation;
    private final SimulatedGroup group;
    private final Map<NodeId, StoreMachine> machines = new TreeMap<>();
    private final Map<NodeId, ReplicatedStore> stores = new TreeMap<>();

    public StoreGroup(Path folder, int size, StoreConfig config) {
        this(folder, size, config, 1);
    }

    public StoreGroup(Path folder, int size, StoreConfig config, long seed) {
        this(folder, size, config, seed, _ -> FeatureLevel.NEWEST);
    }

    /** @param versions the newest feature level that each node's version supports */
    public StoreGroup(Path folder, int size, StoreConfig config, long seed, ToIntFunction<NodeId> versions) {
        simulation = new Simulation(seed);
        group = new SimulatedGroup(simulation, new Folders(folder, versions), size);
        machines.forEach((node, machine) -> {
            ReplicatedStore store = TestStores.start(
                    machine,
                    group.replicator(node).orElseThrow(),
                    config,
                    AccessConfig.DEFAULT,
                    group.clock(node),
                    simulation.ticker(),
                    simulation.fork(),
                    new SimulatedThreads(simulation));
            stores.put(node, store);
        });
        simulation.runUntil(() -> group.leader().isPresent(), TIMEOUT);
        pass(Duration.ofSeconds(2));
    }

    SimulatedGroup group() {
        return group;
    }

    public ReplicatedStore leader() {
        return store(group.leader().orElseThrow());
    }

    public ReplicatedStore store(NodeId node) {
        ReplicatedStore store = stores.get(node);
        if (store == null) {
            throw new AssertionError("there is no " + node);
        }
        return store;
    }

    public NodeId follower() {
        NodeId leader = group.leader().orElseThrow();
        return group.nodes().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** Lets time pass. */
    void pass(Duration time) {
        simulation.runFor(time);
    }

    Duration now() {
        return simulation.now();
    }

    <T> T await(CompletableFuture<T> future) {
        if (!simulation.runUntil(future::isDone, TIMEOUT)) {
            throw new AssertionError("no answer within " + TIMEOUT);
        }
        return future.join();
    }

    <T> T awaitValue(CompletableFuture<Reply<T>> future) {
        return MachineFixture.value(await(future));
    }

    public <T> T awaitApplied(CompletableFuture<Reply<T>> future) {
        return MachineFixture.value(await(future));
    }

    public <T> StoreError awaitRefusal(CompletableFuture<Reply<T>> future) {
        return MachineFixture.error(await(future));
    }

    long put(String key, String value) {
        return put(key, value, 0);
    }

    /** Returns the revision. */
    long put(String key, String value, long lease) {
        Operation put = new Operation.Put(bytes(key), bytes(value), lease, false, false, false);
        return MachineFixture.revision(await(leader().transact(Transaction.of(put))));
    }

    boolean has(String key) {
        return !awaitValue(leader().read(RangeQuery.of(KeyRange.single(bytes(key)))))
                .keyValues()
                .isEmpty();
    }

    @Override
    public void close() {
        stores.values().forEach(ReplicatedStore::close);
        machines.values().forEach(StoreMachine::close);
    }

    private final class Folders implements Host {
        private final Path root;
        private final ToIntFunction<NodeId> versions;

        Folders(Path root, ToIntFunction<NodeId> versions) {
            this.root = root;
            this.versions = versions;
        }

        @Override
        public StateMachine open(NodeId node) {
            StoreMachine machine = StoreMachine.open(
                    root.resolve(node.name()), MachineFixture.SMALL, Machine.disk(), versions.applyAsInt(node));
            machines.put(node, machine);
            return machine;
        }

        @Override
        public void crash(NodeId node, StateMachine machine) {
            throw new UnsupportedOperationException("nothing crashes here");
        }

        @Override
        public void wipe(NodeId node) {
            throw new UnsupportedOperationException("nothing is lost here");
        }

        @Override
        public Path incoming(NodeId node) {
            throw new UnsupportedOperationException("nothing is copied here");
        }
    }
}

package meridian.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Address;
import meridian.coordination.Coordination;
import meridian.coordination.CoordinationConfig;
import meridian.etcd.EtcdConfig;
import meridian.etcd.EtcdServer;
import meridian.etcd.EtcdTimes;
import meridian.raft.Replicator;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.store.ReplicatedStore;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.testkit.SimulatedGroup;

/**
 * Three servers in front of one real store, each of which can be stopped and started again. To a client they are three
 * nodes that always agree.
 */
public final class ServedStore implements AutoCloseable {
    private static final int NODES = 3;
    private static final StorageConfig SMALL = new StorageConfig(4 << 20, 4 << 20, 64 << 10, 1);
    private static final EtcdTimes QUICK = new EtcdTimes(
            Duration.ofSeconds(30),
            Duration.ofSeconds(5),
            Duration.ofMillis(50),
            Duration.ofMillis(50),
            Duration.ofSeconds(3),
            Duration.ofSeconds(5),
            Duration.ofMillis(100));

    private final Optional<TlsFiles> tls;
    private final StoreMachine machine;
    private final Replicator replicator;
    private final Store store;
    private final List<Node> nodes;

    public ServedStore(Path folder) {
        this(folder, Optional.empty());
    }

    public ServedStore(Path folder, Optional<TlsFiles> tls) {
        this.tls = tls;
        machine = StoreMachine.open(folder, SMALL, meridian.base.Machine.disk());
        replicator = SimulatedGroup.immediate(machine, meridian.base.Machine.clock());
        store = ReplicatedStore.open(
                machine,
                replicator,
                StoreConfig.DEFAULT,
                meridian.base.Machine.clock(),
                meridian.base.Machine.ticker(),
                meridian.base.Machine.randomness());
        nodes = new ArrayList<>(
                IntStream.range(0, NODES).mapToObj(_ -> Node.start(this, 0)).toList());
    }

    /** What one server consists of. */
    private record Node(int port, Coordination coordination, Optional<EtcdServer> face) {
        static Node start(ServedStore owner, int port) {
            Coordination coordination =
                    Coordination.open(owner.store, CoordinationConfig.DEFAULT, meridian.base.Machine.randomness());
            EtcdConfig config = EtcdConfig.of(new PortConfig(new Address("127.0.0.1", port), owner.tls))
                    .with(QUICK);
            EtcdServer face = EtcdServer.start(config, "test", owner.store, coordination);
            return new Node(face.port(), coordination, Optional.of(face));
        }

        Node stop() {
            face.ifPresent(it -> {
                it.close();
                coordination.close();
            });
            return new Node(port, coordination, Optional.empty());
        }
    }

    public Store store() {
        return store;
    }

    String addresses() {
        return nodes.stream().map(it -> "127.0.0.1:" + it.port()).collect(Collectors.joining(","));
    }

    public String address(int node) {
        return "127.0.0.1:" + nodes.get(node).port();
    }

    public Meridian client() {
        return builder().connect();
    }

    /** For a client with short timeouts. */
    public MeridianBuilder builder() {
        return Meridian.builder(addresses()).nodeRest(Duration.ofMillis(10), Duration.ofMillis(200));
    }

    void stop(int node) {
        nodes.set(node, nodes.get(node).stop());
    }

    void stopAll() {
        IntStream.range(0, NODES).forEach(this::stop);
    }

    void start(int node) {
        nodes.set(node, Node.start(this, nodes.get(node).port()));
    }

    @Override
    public void close() {
        stopAll();
        store.close();
        replicator.close();
        machine.close();
    }
}

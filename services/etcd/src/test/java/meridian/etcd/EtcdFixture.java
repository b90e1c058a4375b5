package meridian.etcd;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import meridian.access.AuditTrail;
import meridian.base.Address;
import meridian.base.Clock;
import meridian.base.Machine;
import meridian.coordination.Coordination;
import meridian.coordination.CoordinationConfig;
import meridian.raft.Replicator;
import meridian.server.Sockets;
import meridian.store.ReplicatedStore;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.testkit.SimulatedGroup;

/** The etcd server on a real store with a single-node log that applies immediately. */
public final class EtcdFixture implements AutoCloseable {
    public static final EtcdConfig CONFIG = EtcdConfig.of(new Address("127.0.0.1", 0));

    private static final StorageConfig SMALL = new StorageConfig(4 << 20, 4 << 20, 64 << 10, 1);

    private final StoreMachine machine;
    private final Replicator replicator;
    private final Store store;
    private final Coordination coordination;
    private final EtcdServer etcdServer;
    private final ManagedChannel channel;

    public EtcdFixture(Path folder) {
        this(folder, CONFIG);
    }

    public EtcdFixture(Path folder, EtcdConfig config) {
        this(folder, config, Machine.clock(), AuditTrail.NONE);
    }

    public EtcdFixture(Path folder, EtcdConfig config, Clock clock, AuditTrail audit) {
        machine = StoreMachine.open(folder, SMALL, Machine.disk());
        replicator = SimulatedGroup.immediate(machine, Machine.clock());
        store = ReplicatedStore.open(
                machine, replicator, StoreConfig.DEFAULT, clock, Machine.ticker(), Machine.randomness());
        coordination = coordination(store);
        etcdServer =
                EtcdServer.start(Sockets.alone(), config, "test", store, coordination, RequestObserver.NONE, audit);
        channel = channelTo(etcdServer);
    }

    /** Costs nothing until it is used. */
    static Coordination coordination(Store store) {
        return Coordination.open(store, CoordinationConfig.DEFAULT, Machine.randomness());
    }

    static ManagedChannel channelTo(EtcdServer etcdServer) {
        return NettyChannelBuilder.forAddress("127.0.0.1", etcdServer.port())
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** Timeouts short enough for a test. */
    public static EtcdTimes impatient() {
        return new EtcdTimes(
                Duration.ofSeconds(5),
                Duration.ofSeconds(5),
                Duration.ofMillis(50),
                Duration.ofMillis(10),
                Duration.ofMillis(50),
                Duration.ofSeconds(5),
                Duration.ofMillis(500));
    }

    Store store() {
        return store;
    }

    public EtcdServer etcdServer() {
        return etcdServer;
    }

    public ManagedChannel channel() {
        return channel;
    }

    public ErrorContract.Client client() {
        return ErrorContract.Client.of(channel);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        etcdServer.close();
        coordination.close();
        store.close();
        replicator.close();
        machine.close();
    }
}

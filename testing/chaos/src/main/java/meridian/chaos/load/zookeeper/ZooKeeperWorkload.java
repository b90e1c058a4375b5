package meridian.chaos.load.zookeeper;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.KeyValueClient;
import meridian.chaos.load.KeyValueWorkload;
import meridian.chaos.load.Reply;
import meridian.chaos.load.StoreClient;
import meridian.chaos.load.Workload;
import meridian.chaos.load.WorkloadContext;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.testkit.Await;
import meridian.testkit.KeyValueModel;
import meridian.zookeeper.ZkApi;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.LoggerFactory;

/** The clients of {@link KeyValueWorkload} on znodes, and a client of all nodes whose ephemeral znode has to outlast the faults. */
public final class ZooKeeperWorkload implements Workload {
    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private final WorkloadContext stage;
    private final KeyValueWorkload clients;
    private final ZooKeeper survivor;
    private String ephemeral = "";

    public ZooKeeperWorkload(WorkloadContext stage) {
        this.stage = stage;
        // It logs each failed connection.
        ((Logger) LoggerFactory.getLogger("org.apache.zookeeper")).setLevel(Level.OFF);
        awaitReplicas();
        this.clients = new KeyValueWorkload(
                stage,
                nodes -> nodes.stream().<KeyValueClient>map(ZnodeClient::new).toList());
        this.survivor = ZnodeClient.connect(stage.endpoints());
    }

    @Override
    public String name() {
        return clients.name();
    }

    @Override
    public void start() {
        ephemeral = Await.present("a session", READY_MAX, () -> {
            try {
                return Optional.of(survivor.create(
                        "/session-", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL));
            } catch (KeeperException | InterruptedException _) {
                return Optional.empty();
            }
        });
        clients.start();
    }

    private <T> Optional<T> ask(Function<ClusterConnection, T> call) {
        try (StoreClient node = new StoreClient(stage.endpoints().getFirst())) {
            return Optional.of(call.apply(new ClusterConnection(node.channel(), Duration.ofSeconds(30))));
        } catch (StatusRuntimeException | Failure _) {
            return Optional.empty();
        }
    }

    private ZkApi.Znode read(String path) {
        return Await.present(
                "ZooKeeper serves",
                READY_MAX,
                () -> ask(cluster -> ZkApi.EXECUTE.send(
                        cluster, new ZkApi.Operation(ZkApi.Verb.WATCH, path, null, Long.MIN_VALUE))));
    }

    @Override
    public void awaitReplicas() {
        read("/");
        Await.until("all of ZooKeeper's servers", READY_MAX, () -> {
            List<ZkApi.ServerStatus> serving = ask(cluster -> ZkApi.SERVERS.send(cluster)).stream()
                    .flatMap(Stream::of)
                    .filter(each -> each.role().matches(each.voter() ? "leader|follower" : "observer"))
                    .toList();
            return serving.size() == stage.endpoints().size()
                    && serving.stream().filter(ZkApi.ServerStatus::voter).count() % 2 == 1;
        });
    }

    @Override
    public void awaitFailover(Endpoint node) {
        try (ZnodeClient client = new ZnodeClient(node)) {
            Await.until(
                    "a write through " + node.node(),
                    READY_MAX,
                    () -> client.request(new KeyValueModel.Input.Get(Bytes.utf8("failover")), READY_MAX)
                            instanceof Reply.Responded<?>);
        }
    }

    @Override
    public void refresh() {
        clients.refresh();
    }

    @Override
    public void stop() {
        awaitReplicas();
        clients.stopAndReadAll();
    }

    @Override
    public Count count() {
        return clients.count();
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return Stream.concat(
                        clients.checkResponses(truth.witness()).stream(),
                        Stream.of(Finding.of(
                                "a session survives",
                                () -> Finding.require(
                                        survivor.getState().isAlive()
                                                && !read(ephemeral).owner().isEmpty(),
                                        "%s is gone",
                                        ephemeral))))
                .toList();
    }

    @Override
    public void save(Path folder) {
        clients.save(folder);
    }

    @Override
    public void close() {
        clients.close();
        ZnodeClient.close(survivor);
    }
}

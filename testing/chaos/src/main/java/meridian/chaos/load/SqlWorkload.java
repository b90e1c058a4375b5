package meridian.chaos.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.api.ResourceClient;
import meridian.chaos.base.Threads;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.postgres.DatabaseKind;
import meridian.postgres.SqlApi;
import meridian.server.Json;
import meridian.testkit.Await;

/** Two {@link SqlClient}s on each node, one of them pooled, and a reader of the standbys, in a database that is placed by default. */
final class SqlWorkload implements Workload {
    static final String DATABASE = "chaos";

    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private final WorkloadContext stage;
    private final String synchronousCommit;
    private final TransactionHistory history;
    private final StandbyReads standbyReads = new StandbyReads();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean over;

    SqlWorkload(WorkloadContext stage, String synchronousCommit) {
        this.stage = stage;
        this.synchronousCommit = synchronousCommit;
        this.history = new TransactionHistory(stage.prefix());
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        awaitReplicas();
        Await.until("the tables", READY_MAX, client(stage.endpoints().getFirst())::createTables);
        stage.endpoints().stream()
                .flatMap(node -> Stream.of(client(node), pooledClient(node)))
                .forEach(client -> threads.add(Thread.ofVirtual().start(() -> client.runUntil(() -> over))));
        stage.endpoints().forEach(node -> threads.add(Thread.ofVirtual().start(() -> readStandbys(node))));
    }

    private void readStandbys(Endpoint node) {
        SqlClient reader = new SqlClient(node, SqlClient.Route.READ_ONLY, synchronousCommit, history, stage);
        while (!over) {
            reader.readSnapshot(history.listPrefix(), standbyReads::saw);
            stage.think(Duration.ofMillis(500));
        }
    }

    private SqlClient client(Endpoint node) {
        return new SqlClient(node, SqlClient.Route.PRIMARY, synchronousCommit, history, stage);
    }

    private SqlClient pooledClient(Endpoint node) {
        return new SqlClient(
                node,
                synchronousCommit.equals("on") ? SqlClient.Route.POOL : SqlClient.Route.PRIMARY,
                synchronousCommit,
                history,
                stage);
    }

    /** Also shows that each former primary has rejoined. */
    @Override
    public void awaitReplicas() {
        Await.until("all replicas of the database", READY_MAX, () -> {
            try (StoreClient node = new StoreClient(stage.endpoints().getFirst())) {
                ClusterConnection cluster = new ClusterConnection(node.channel(), Duration.ofSeconds(10));
                ResourceClient<SqlApi.Details> databases = new ResourceClient<>(DatabaseKind.KIND, cluster);
                if (databases.list("", 1).isEmpty()) {
                    databases.create(DATABASE, Json.object(), false);
                }
                return SqlApi.STATUS.send(cluster, DATABASE).state() == SqlApi.State.READY;
            } catch (Failure _) {
                return false;
            }
        });
    }

    @Override
    public void awaitFailover(Endpoint node) {
        Await.until("a commit through " + node.node(), READY_MAX, client(node)::readAllLists);
    }

    @Override
    public void requestLeader(Endpoint node) {
        try (StoreClient client = new StoreClient(node)) {
            SqlApi.SWITCHOVER.send(
                    new ClusterConnection(client.channel(), Duration.ofSeconds(5)),
                    new SqlApi.Switchover(DATABASE, node.node().name(), false));
        } catch (Failure _) {
            // It is the primary already, or another fault prevents the switchover.
        }
    }

    /** A commit that is lost later shows only in a last read. */
    @Override
    public void stop() {
        awaitReplicas();
        over = true;
        Threads.join(threads);
        Await.until(
                "the last read, through PgBouncer",
                READY_MAX,
                pooledClient(stage.endpoints().getFirst())::readAllLists);
        SqlClient primary = client(stage.endpoints().getFirst());
        Await.until("the last lists", READY_MAX, () -> primary.readSnapshot(stage.prefix(), standbyReads::end));
    }

    @Override
    public void refresh() {
        history.renewLists();
    }

    @Override
    public Count count() {
        return history.count();
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return Stream.concat(history.verify().stream(), Stream.of(standbyReads.verify()))
                .toList();
    }

    @Override
    public void save(Path folder) {
        history.save(folder, name());
    }

    @Override
    public void close() {
        over = true;
    }
}

package meridian.kafka.broker;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import meridian.cluster.ResidencyTable;
import meridian.component.Topics;
import meridian.kafka.feed.Feeds;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.repair.Election;
import meridian.kafka.repair.LocalReplicas;
import meridian.kafka.repair.MetadataCheck;
import meridian.kafka.repair.PartitionId;
import meridian.kafka.security.AllowedClients;
import meridian.server.PipeRpc;
import meridian.server.PipeRpc.Method;
import meridian.store.feed.FeedStore;
import meridian.store.feed.FeedStore.Page;
import meridian.store.feed.FeedStore.Query;
import org.jspecify.annotations.Nullable;

/** The calls between a node and Kafka's process. */
public final class BrokerApi {
    // To Kafka's process.
    public static final Method<String, Boolean> REPAIR_FILE = new Method<>("repair-file", String.class, Boolean.class);
    static final Method<Launch, Boolean> FORMAT = new Method<>("format", Launch.class, Boolean.class);
    static final Method<Launch, Boolean> START = new Method<>("start", Launch.class, Boolean.class);

    static final Method<Feeds.Wanted, Boolean> SET_FEEDS = new Method<>("set-feeds", Feeds.Wanted.class, Boolean.class);
    public static final Method<Integer, Boolean> SET_REPLICATION_FACTOR =
            new Method<>("set-replication-factor", Integer.class, Boolean.class);
    public static final Method<Boolean, Boolean> REFUSE_CLIENTS =
            new Method<>("refuse-clients", Boolean.class, Boolean.class);
    public static final Method<AllowedClients, Boolean> ALLOW_CLIENTS =
            new Method<>("allow-clients", AllowedClients.class, Boolean.class);
    static final Method<ResidencyTable, Boolean> SET_RESIDENCIES =
            new Method<>("set-residencies", ResidencyTable.class, Boolean.class);
    static final Method<Boolean, Broker.Load> LOAD = new Method<>("load", Boolean.class, Broker.Load.class);
    public static final Method<Topics.Read, Topics.Page> READ_MESSAGES =
            new Method<>("read-messages", Topics.Read.class, Topics.Page.class);
    public static final Method<Topics.Fetch, Topics.Fetched> FETCH =
            new Method<>("fetch", Topics.Fetch.class, Topics.Fetched.class);
    static final Method<BrokerMap, Boolean> SET_BROKERS = new Method<>("set-brokers", BrokerMap.class, Boolean.class);
    static final Method<Boolean, Boolean> STOP = new Method<>("stop", Boolean.class, Boolean.class);

    static final Method<SimulatedLinks.Shapes, Boolean> SET_LINKS =
            new Method<>("set-links", SimulatedLinks.Shapes.class, Boolean.class);

    public static final Method<PartitionReader.Range, Messages> EXPORT =
            new Method<>("export", PartitionReader.Range.class, Messages.class);
    public static final Method<Messages, Boolean> IMPORT = new Method<>("import", Messages.class, Boolean.class);

    /** The first report also enables the comparison of logs, if the launch has not. */
    public static final Method<Boolean, LocalReplicas.Report> REPORT =
            new Method<>("report", Boolean.class, LocalReplicas.Report.class);

    public static final Method<PartitionId[], Election.Log[]> DESCRIBE_LOGS =
            new Method<>("describe-logs", PartitionId[].class, Election.Log[].class);
    public static final Method<Election[], Boolean> ELECT = new Method<>("elect", Election[].class, Boolean.class);
    public static final Method<String, Integer> ACCEPT_LOSS = new Method<>("accept-loss", String.class, Integer.class);

    // To the node.

    static final Method<FeedStore.Query, FeedStore.Page> READ =
            new Method<>("read", FeedStore.Query.class, FeedStore.Page.class);
    static final Method<FeedStore.Deletion, Boolean> DELETE =
            new Method<>("delete", FeedStore.Deletion.class, Boolean.class);

    private BrokerApi() {}

    /** The node's store, called from Kafka's process. */
    record RemoteFeedStore(PipeRpc node) implements FeedStore {
        @Override
        public Page read(Query query) throws InterruptedException, ExecutionException {
            return node.call(READ, query).get();
        }

        @Override
        public void delete(Deletion deletion) throws InterruptedException, ExecutionException {
            node.call(DELETE, deletion).get();
        }
    }

    /**
     * @param brokers the {@link BrokerMap} as JSON
     * @param client settings for a superuser client of this broker
     * @param diskReserve in bytes
     * @param isAlone whether to remove all other controllers from the quorum, without their consent
     * @param mark null while the cluster's feature level does not allow the repair of damaged replicas
     */
    public record Launch(
            String node,
            BrokerMap brokers,
            Map<String, String> settings,
            Map<String, Object> client,
            long diskReserve,
            boolean shapingAllowed,
            boolean hasClientTls,
            MetadataCheck.@Nullable Mark mark,
            boolean isAlone) {}
}

package meridian.kafka;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.component.NodeContext;
import meridian.kafka.admin.ConsumerLag;
import meridian.kafka.broker.AdminLease;
import meridian.kafka.broker.Broker;
import meridian.kafka.broker.BrokerApi;
import meridian.kafka.broker.BrokerProcess;
import meridian.kafka.feed.FeedRegistry;
import meridian.kafka.feed.Feeds;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.placement.Decommission;
import meridian.kafka.placement.LastBroker;
import meridian.kafka.placement.Rebalance;
import meridian.kafka.placement.ReplicationFactor;
import meridian.kafka.placement.TopicResidency;
import meridian.raft.Role;
import meridian.server.PipeRpc;
import meridian.server.Supervisor;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running broker, and the jobs that the node runs beside it. */
public final class RunningBroker implements Supervisor.Instance {
    private static final Logger LOG = LoggerFactory.getLogger(RunningBroker.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Scanning Kafka's thousands of metrics is expensive. */
    private static final Duration LOAD_INTERVAL = Duration.ofSeconds(5);

    private static final Duration LAG_INTERVAL = Duration.ofSeconds(15);

    private final BrokerProcess process;
    private final NodeContext node;
    private final Map<String, Object> client;
    private final Decommission decommission;
    private final ReplicationFactor replication;
    private final Isolation isolation = new Isolation();
    private final List<Job> jobs;
    private final CompletableFuture<Job> quorumCheck = new CompletableFuture<>();

    private volatile boolean closed;
    private volatile boolean joining;
    private volatile Broker.Load load = Broker.Load.UNKNOWN;
    private volatile Map<String, Double> lags = Map.of();
    private Feeds.Wanted feeds = Feeds.Wanted.NONE;
    private int sentFactor;
    private boolean refusesClients;

    /**
     * @param client settings for a superuser client of this broker
     * @param directory the id of its folder. A node that was wiped keeps its broker id, but that of its old folder has the vote at first
     */
    RunningBroker(
            BrokerProcess process,
            NodeContext node,
            Map<String, Object> client,
            FeedRegistry registry,
            Recovery recovery,
            BrokerMap.Entry self,
            Uuid directory,
            KafkaComponentConfig config) {
        this.joining = self.controller();
        this.process = process;
        this.node = node;
        this.client = client;
        this.decommission = new Decommission(node, client);
        Rebalance rebalance = new Rebalance(node, client, decommission, config.rebalanceRate());
        this.replication = new ReplicationFactor(
                node, client, decommission, config.settings().keySet());
        quorumCheck.complete(node.jobs().every("join-quorum", POLL_INTERVAL, () -> checkQuorum(directory)));
        this.jobs = List.of(
                node.jobs().every("configure", POLL_INTERVAL, () -> {
                    updateReplicationFactor();
                    process.sendResidencies(node.residencies()).get();
                    updateFeeds(registry);
                }),
                quorumCheck.join(),
                node.jobs().every("isolation", POLL_INTERVAL, this::checkIsolation),
                node.jobs().every("recover", POLL_INTERVAL, () -> recovery.run(process)),
                node.jobs().every("mark-metadata", POLL_INTERVAL, () -> {
                    if (self.controller()) {
                        recovery.saveMark(directory.toString());
                    }
                }),
                node.jobs().every("load", LOAD_INTERVAL, () -> load = process.load()),
                node.jobs().onLeader("reassign", POLL_INTERVAL, _ -> {
                    decommission.run(load.voters());
                    if (replication.run(load)) {
                        rebalance.run();
                    }
                }),
                node.jobs()
                        .onLeader("residency", LAG_INTERVAL, _ -> new TopicResidency(node, client, decommission).run()),
                node.jobs().onLeader("group-lags", LAG_INTERVAL, _ -> updateLags()));
    }

    private boolean leads() {
        return node.store().group().role() == Role.LEADER;
    }

    /** The leader runs all feeds. Kafka's transactions fence those of a former one. */
    private void updateFeeds(FeedRegistry registry) throws InterruptedException, ExecutionException {
        Feeds.Wanted wanted = leads() && !node.restore().isPending() ? registry.wanted(feeds) : Feeds.Wanted.NONE;
        if (!wanted.equals(feeds)) {
            process.setFeeds(wanted);
            feeds = wanted;
        }
    }

    private void checkIsolation() throws InterruptedException, ExecutionException {
        boolean refuses = isolation.refusesClients(
                node.cluster().members().stream().map(ClusterMember::liveness).toList(),
                node.environment().ticker().nanos());
        if (refuses != refusesClients) {
            LOG.info(
                    refuses
                            ? "This node is cut off, so Kafka refuses its clients for a while"
                            : "Kafka accepts clients again");
            process.call(BrokerApi.REFUSE_CLIENTS, refuses).get();
            refusesClients = refuses;
        }
    }

    private void updateReplicationFactor() throws InterruptedException, ExecutionException {
        int factor = replication.current().orElse(sentFactor);
        if (factor != sentFactor) {
            process.call(BrokerApi.SET_REPLICATION_FACTOR, factor).get();
            sentFactor = factor;
        }
    }

    ReplicationFactor replication() {
        return replication;
    }

    /** Returns whether this broker serves all its partitions alone. */
    boolean takeOver(int id) throws InterruptedException, ExecutionException {
        try (AdminLease lease = new AdminLease(Admin.create(client))) {
            replication.startOver(lease.admin());
            return new LastBroker(lease.admin(), id).takeOver();
        }
    }

    private void updateLags() throws InterruptedException, ExecutionException {
        try (AdminLease lease = new AdminLease(Admin.create(client))) {
            lags = ConsumerLag.of(lease.admin());
        }
    }

    private void checkQuorum(Uuid directory) throws InterruptedException, ExecutionException {
        if (joining) {
            try (AdminLease lease = new AdminLease(Admin.create(client))) {
                joining = lease.admin().describeMetadataQuorum().quorumInfo().get().voters().stream()
                        .noneMatch(voter -> voter.replicaDirectoryId().equals(directory));
            }
        } else {
            quorumCheck.join().setInterval(Jobs.UNTIL_TRIGGERED);
        }
    }

    /** Whether it is a controller that has no vote yet. */
    boolean isJoining() {
        return joining;
    }

    boolean isOpen() {
        return !closed;
    }

    public Map<String, Object> client() {
        return client;
    }

    public <Q, R> CompletableFuture<R> call(PipeRpc.Method<Q, R> method, Q request) {
        return process.call(method, request);
    }

    Decommission decommission() {
        return decommission;
    }

    Broker.Load currentLoad() {
        return process.load();
    }

    Broker.Load recentLoad() {
        return load;
    }

    /** By group. Only the leader reports them. */
    Map<String, Double> lags() {
        return leads() ? lags : Map.of();
    }

    @Override
    public boolean poll() {
        return process.poll();
    }

    @Override
    public void close() {
        closed = true;
        jobs.forEach(Job::cancel);
        process.close();
    }
}

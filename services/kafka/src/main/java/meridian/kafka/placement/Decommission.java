package meridian.kafka.placement;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Residency;
import meridian.cluster.Site;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.kafka.Recovery;
import meridian.kafka.broker.AdminLease;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.BrokerRegistry;
import meridian.kafka.membership.Rack;
import meridian.net.Transport;
import meridian.server.Refusal;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves replicas away from the brokers of draining and removed members, and unregisters the removed ones. */
public final class Decommission {
    private static final Logger LOG = LoggerFactory.getLogger(Decommission.class);

    /** A member that is replaced by its next incarnation is missing for a moment, and keeps its broker. */
    private static final Duration REPLACEMENT_MAX = Duration.ofSeconds(30);

    /** More concurrent moves would starve clients of bandwidth. */
    static final int MOVES_MAX = 20;

    private final Cluster cluster;
    private final Transport links;
    private final Ticker ticker;
    private final BrokerRegistry registry;
    private final Map<String, Object> connection;
    private final Map<String, Long> missingSince = new HashMap<>();
    private final Set<String> drained = ConcurrentHashMap.newKeySet();

    /** @param connection settings for a superuser client */
    public Decommission(NodeContext node, Map<String, Object> connection) {
        this.cluster = node.cluster();
        this.links = node.links();
        this.ticker = node.environment().ticker();
        this.registry = new BrokerRegistry(node.state());
        this.connection = connection;
    }

    /**
     * Runs one step of the leader's job. A controller adds itself to the quorum for as long as it runs, so a former member is
     * unregistered only after it has disconnected. One that was merely cut off may still return, and is then removed again.
     *
     * @param voters the recent size of the quorum
     */
    public void run(int voters) throws InterruptedException, ExecutionException {
        Set<String> members = names(_ -> true);
        Set<String> draining = names(ClusterMember::draining);
        BrokerMap brokers = registry.require();
        drained.removeIf(node -> members.contains(node) && !draining.contains(node));
        missingSince
                .keySet()
                .removeIf(node -> members.contains(node) || !brokers.brokers().containsKey(node));
        for (String node : brokers.brokers().keySet()) {
            boolean gone = !members.contains(node)
                    && (drained.contains(node)
                            || ticker.since(missingSince.computeIfAbsent(node, _ -> ticker.nanos()))
                                            .compareTo(REPLACEMENT_MAX)
                                    > 0);
            if (gone || draining.contains(node)) {
                empty(brokers, node, gone);
            }
        }
        if (voters > brokers.controllerCount()) {
            try (AdminLease lease = new AdminLease(Admin.create(connection))) {
                removeVoters(lease.admin(), id -> !registry.require().names().containsKey(id));
            }
        }
    }

    /** The controllers of former members still count for Kafka's quorum, so they are removed before the next one leaves. */
    public List<String> pending(BrokerMap brokers, String node) throws InterruptedException, ExecutionException {
        if (!names(_ -> true).containsAll(brokers.brokers().keySet())) {
            return List.of("unregistering the broker of a former member");
        }
        try (AdminLease lease = new AdminLease(Admin.create(connection))) {
            Admin admin = lease.admin();
            Set<Integer> staying = ids(brokers, member -> !member.draining());
            Set<TopicPartition> moving =
                    admin.listPartitionReassignments().reassignments().get().keySet();
            long left = replicasOn(admin, brokers.of(node).id()).entrySet().stream()
                    .filter(each -> moving.contains(each.getKey())
                            || !each.getValue().replicas().stream()
                                    .map(Node::id)
                                    .toList()
                                    .containsAll(staying))
                    .count();
            if (left > 0) {
                return List.of(Formats.count(left, "replica") + " left on " + node);
            }
            drained.add(node);
            return List.of();
        }
    }

    public void requireRemovable(BrokerMap brokers, String node) throws InterruptedException, ExecutionException {
        if (brokers.of(node).controller() && brokers.controllerCount() <= 2) {
            throw new Refusal(
                    REFUSED, "Kafka's controllers would have no majority without " + node + ". Add a member first.");
        }
        requireHeirsInResidencies(brokers, node);
        if (names(ClusterMember::isAlive).contains(node)) {
            return;
        }
        try (AdminLease lease = new AdminLease(Admin.create(connection))) {
            List<String> topics = replicasOn(lease.admin(), brokers.of(node).id()).entrySet().stream()
                    .filter(each -> each.getValue().replicas().size() == 1)
                    .map(each -> each.getKey().topic())
                    .distinct()
                    .sorted()
                    .toList();
            if (!topics.isEmpty()) {
                throw new Refusal(
                        REFUSED,
                        node + " is down, and has the only replica of a partition of " + Formats.list(topics)
                                + ". Start it, or discard that data with --now.");
            }
        }
    }

    private void requireHeirsInResidencies(BrokerMap brokers, String node)
            throws InterruptedException, ExecutionException {
        if (cluster.residencies().table().entries().isEmpty()) {
            return;
        }
        try (AdminLease lease = new AdminLease(Admin.create(connection))) {
            Set<TopicPartition> moving = lease.admin()
                    .listPartitionReassignments()
                    .reassignments()
                    .get()
                    .keySet();
            replicasOn(lease.admin(), brokers.of(node).id()).forEach((partition, info) -> {
                Residency residency = cluster.residencies().of(Topics.id(partition.topic()));
                int others = names(member -> residency.allows(member.site())
                                && !member.node().name().equals(node))
                        .size();
                Refusal.unless(
                        !residency.restricts()
                                || moving.contains(partition)
                                || others >= Math.min(info.replicas().size(), BrokerMap.REPLICAS_MAX)
                                || names(ClusterMember::draining).contains(node),
                        REFUSED,
                        "No other node in " + residency.describe() + " can take the replicas of topic "
                                + partition.topic() + ". Add one there first.");
            });
        }
    }

    private Set<Integer> ids(BrokerMap brokers, Predicate<ClusterMember> wanted) {
        return names(wanted).stream()
                .flatMap(node -> Stream.ofNullable(brokers.brokers().get(node)))
                .map(BrokerMap.Entry::id)
                .collect(Collectors.toSet());
    }

    private Set<String> names(Predicate<ClusterMember> wanted) {
        return cluster.nodes(wanted).stream().map(NodeId::name).collect(Collectors.toSet());
    }

    private void empty(BrokerMap brokers, String node, boolean gone) throws InterruptedException, ExecutionException {
        int id = brokers.of(node).id();
        try (AdminLease lease = new AdminLease(Admin.create(connection))) {
            Admin admin = lease.admin();
            Map<TopicPartition, TopicPartitionInfo> there = replicasOn(admin, id);
            // A partition whose only replica is gone cannot be moved.
            if (there.values().stream()
                    .anyMatch(each -> !gone || each.replicas().size() > 1)) {
                move(admin, brokers, id, there.keySet(), gone);
            } else if (gone && !links.connected().contains(new NodeId(node))) {
                forget(admin, id);
                Recovery.forget(registry.state(), node);
                registry.change(map -> map.without(node));
                drained.remove(node);
                LOG.info("Unregistered Kafka broker {} of the former member {}", id, node);
            }
        }
    }

    /** Returns the registered brokers of the members that stay. */
    Map<Integer, Site> targets(Admin admin, BrokerMap brokers) throws InterruptedException, ExecutionException {
        Set<Integer> registered =
                admin.describeCluster().nodes().get().stream().map(Node::id).collect(Collectors.toSet());
        Map<Integer, Site> sites = new HashMap<>();
        for (ClusterMember member : cluster.members()) {
            BrokerMap.Entry entry = brokers.brokers().get(member.node().name());
            if (entry != null && !member.draining() && registered.contains(entry.id())) {
                sites.put(entry.id(), member.site());
            }
        }
        return sites;
    }

    private static Map<TopicPartition, TopicPartitionInfo> replicasOn(Admin admin, int broker)
            throws InterruptedException, ExecutionException {
        Map<TopicPartition, TopicPartitionInfo> found = new HashMap<>();
        for (TopicDescription topic : topics(admin)) {
            for (TopicPartitionInfo each : topic.partitions()) {
                if (each.replicas().stream().anyMatch(replica -> replica.id() == broker)) {
                    found.put(new TopicPartition(topic.name(), each.partition()), each);
                }
            }
        }
        return found;
    }

    static Map<TopicPartition, List<Integer>> replicas(Admin admin) throws InterruptedException, ExecutionException {
        Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
        for (TopicDescription topic : topics(admin)) {
            topic.partitions()
                    .forEach(each -> replicas.put(
                            new TopicPartition(topic.name(), each.partition()),
                            each.replicas().stream().map(Node::id).toList()));
        }
        return replicas;
    }

    public static Collection<TopicDescription> topics(Admin admin) throws InterruptedException, ExecutionException {
        Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeTopics(names).allTopicNames().get().values();
    }

    /** @param gone a drain may be aborted, so only then is a replica dropped that no other broker can take */
    private void move(Admin admin, BrokerMap brokers, int leaving, Set<TopicPartition> there, boolean gone)
            throws InterruptedException, ExecutionException {
        Map<TopicPartition, PartitionReassignment> reassignments =
                admin.listPartitionReassignments().reassignments().get();
        // Reassignments to this broker would delay its removal, or never end.
        admin.alterPartitionReassignments(reassignments.entrySet().stream()
                        .filter(each -> each.getValue().addingReplicas().contains(leaving))
                        .collect(Collectors.toMap(Map.Entry::getKey, _ -> Optional.empty())))
                .all()
                .get();
        Set<TopicPartition> moving = reassignments.keySet();
        Map<Integer, Site> targets = targets(admin, brokers);
        if (!targets.keySet().containsAll(ids(brokers, member -> member.isAlive() && !member.draining()))) {
            // Without a broker that is still starting, partitions would lose a replica for good.
            return;
        }
        Map<TopicPartition, List<Integer>> replicas = replicas(admin);
        Map<TopicPartition, Optional<NewPartitionReassignment>> next = new HashMap<>();
        List<TopicPartition> waiting = new ArrayList<>(there);
        waiting.removeAll(new HashSet<>(moving));
        Map<TopicPartition, List<Integer>> planned = new ReassignmentPlan(
                        targets, replicas, cluster.residencies().table())
                .without(leaving, Rack.ofBrokers(admin).get());
        waiting.stream()
                .filter(planned::containsKey)
                .filter(each -> gone
                        || planned.getOrDefault(each, List.of()).size()
                                == replicas.getOrDefault(each, List.of()).size())
                .limit(Math.max(0, MOVES_MAX - moving.size()))
                .forEach(each -> next.put(
                        each, Optional.of(new NewPartitionReassignment(planned.getOrDefault(each, List.of())))));
        if (!next.isEmpty()) {
            admin.alterPartitionReassignments(next).all().get();
        }
    }

    private static void removeVoters(Admin admin, IntPredicate unwanted)
            throws InterruptedException, ExecutionException {
        for (QuorumInfo.ReplicaState voter :
                admin.describeMetadataQuorum().quorumInfo().get().voters()) {
            if (unwanted.test(voter.replicaId())) {
                admin.removeRaftVoter(voter.replicaId(), voter.replicaDirectoryId())
                        .all()
                        .get();
                LOG.info("Removed Kafka controller {} from the quorum", voter.replicaId());
            }
        }
    }

    private static void forget(Admin admin, int broker) throws InterruptedException, ExecutionException {
        removeVoters(admin, id -> id == broker);
        try {
            admin.unregisterBroker(broker).all().get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof BrokerIdNotRegisteredException)) {
                throw e;
            }
        }
    }
}

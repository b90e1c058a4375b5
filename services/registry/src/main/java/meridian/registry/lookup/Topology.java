package meridian.registry.lookup;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.raft.Member;
import meridian.registry.catalog.NodeRef;
import meridian.store.Store;

/** The members, their distances and the leader, sampled by a job so that a lookup costs no call to Raft. */
public final class Topology {
    public static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Duration UNKNOWN = Duration.ofDays(1);

    private final Cluster cluster;
    private final Store store;
    private final Ticker ticker;
    private volatile Sample sample;

    /** @param regions for each region, all regions by their distance from it */
    private record Sample(
            List<ClusterMember> members,
            Map<String, List<String>> regions,
            boolean hasMajority,
            boolean hasLeader,
            long leaderContact) {}

    public Topology(Cluster cluster, Store store, Ticker ticker) {
        this.cluster = cluster;
        this.store = store;
        this.ticker = ticker;
        this.sample = new Sample(List.of(), Map.of(), false, false, ticker.nanos());
    }

    public synchronized void refresh() {
        List<ClusterMember> members = cluster.members();
        Map<String, List<NodeId>> nodes = members.stream()
                .filter(member -> !member.site().region().isEmpty())
                .collect(Collectors.groupingBy(
                        member -> member.site().region(),
                        Collectors.mapping(ClusterMember::node, Collectors.toList())));
        Map<String, List<String>> regions = new HashMap<>();
        nodes.forEach((region, from) -> regions.put(
                region,
                nodes.entrySet().stream()
                        .map(to -> Map.entry(to.getKey(), shortest(from, to.getValue())))
                        .sorted(Map.Entry.<String, Duration>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey()))
                        .map(Map.Entry::getKey)
                        .toList()));
        Set<NodeId> voters = Member.voters(store.group().members());
        boolean hasMajority = members.stream()
                        .filter(member -> member.isAlive() && voters.contains(member.node()))
                        .count()
                > voters.size() / 2;
        boolean hasLeader = hasMajority
                && store.group()
                        .leader()
                        .filter(cluster.nodes(ClusterMember::isAlive)::contains)
                        .isPresent();
        sample =
                new Sample(members, regions, hasMajority, hasLeader, hasLeader ? ticker.nanos() : sample.leaderContact);
    }

    private Duration shortest(List<NodeId> from, List<NodeId> to) {
        return from.stream()
                .flatMap(one -> to.stream().flatMap(other -> cluster.roundTrip(one, other).stream()))
                .min(Comparator.naturalOrder())
                .orElse(UNKNOWN);
    }

    public NodeRef self() {
        return NodeRef.of(cluster.self());
    }

    public List<ClusterMember> members() {
        return sample.members;
    }

    /** Whether this node reaches no majority. */
    public boolean isCutOff() {
        return !sample.hasMajority;
    }

    /** Whether this node may be missing writes. */
    public boolean isStale() {
        return !sample.hasLeader;
    }

    public Duration staleness() {
        return isStale() ? ticker.since(sample.leaderContact) : Duration.ZERO;
    }

    /** A region's name as it is configured. */
    public Optional<String> region(String name) {
        return regionsNear(cluster.self().region()).stream()
                .filter(name::equalsIgnoreCase)
                .findFirst();
    }

    /** All regions, beginning with this one. */
    public List<String> regionsNear(String region) {
        return sample.regions.getOrDefault(region, List.of(region));
    }

    /**
     * Orders nodes by their round trip from one. External nodes have none, and come last.
     *
     * @param node a name, or {@code _agent} for this node
     */
    public Comparator<NodeRef> byDistanceFrom(String node) {
        String name = node.equals("_agent") ? self().name() : node;
        Map<String, Duration> distances = new HashMap<>(Map.of(name, Duration.ZERO));
        members().stream()
                .filter(from -> from.node().name().equals(name))
                .forEach(from -> members()
                        .forEach(to -> cluster.roundTrip(from.node(), to.node())
                                .ifPresent(time -> distances.put(to.node().name(), time))));
        return Comparator.comparing(other -> distances.getOrDefault(other.name(), UNKNOWN));
    }
}

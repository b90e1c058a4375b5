package meridian.kafka;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.base.Poll;
import meridian.cluster.Placement;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.Site;
import meridian.cluster.VoterPlacement;
import meridian.component.Topics;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.Rack;
import meridian.server.Refusal;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;

/** Puts each partition's first replica, which Kafka prefers as its leader, in one region, and spreads the others. */
public record HomeAssignment(String home, List<Node> brokers) {
    private static final Duration BROKERS_TIMEOUT = Duration.ofMinutes(2);

    /** Returns the running brokers that a residency allows. */
    public static List<Node> brokers(Admin admin, Residency residency) {
        return LocalTopics.await(admin.describeCluster().nodes()).stream()
                .filter(broker -> residency.allows(Rack.siteOf(broker)))
                .toList();
    }

    /** Returns the brokers of each partition of a topic that has a residency but no home, with at most this many replicas. */
    public static SortedMap<Integer, List<Integer>> within(
            Admin admin, Residency residency, int partitions, int replicas) {
        Poll.until(BROKERS_TIMEOUT, () -> !brokers(admin, residency).isEmpty());
        List<Node> allowed = brokers(admin, residency);
        Refusal.unless(!allowed.isEmpty(), REFUSED, "No broker is running in " + residency.describe() + ".");
        return new HomeAssignment(Rack.siteOf(allowed.getFirst()).region(), allowed)
                .replicas(partitions, Math.min(replicas, allowed.size()));
    }

    /** Returns the request for a topic of a component. Without a residency Kafka places it. */
    public static NewTopic newTopic(Admin admin, String name, int partitions, ResidencyTable residencies) {
        Residency residency = residencies.of(Topics.id(name));
        return residency.restricts()
                ? new NewTopic(name, within(admin, residency, partitions, BrokerMap.REPLICAS_MAX))
                : new NewTopic(name, Optional.of(partitions), Optional.empty());
    }

    /** Returns the request for further partitions of a topic without a home. */
    public static NewPartitions growth(Admin admin, Residency residency, int before, int total, int replicas) {
        return residency.restricts()
                ? NewPartitions.increaseTo(
                        total,
                        List.copyOf(within(admin, residency, total, replicas)
                                .tailMap(before)
                                .values()))
                : NewPartitions.increaseTo(total);
    }

    /** The brokers of each partition. At the first use of Kafka, waits for those that are still starting. */
    public static SortedMap<Integer, List<Integer>> assign(Admin admin, VoterPlacement placement, int partitions) {
        List<Node> brokers = new ArrayList<>();
        boolean enough = Poll.until(BROKERS_TIMEOUT, () -> {
            brokers.clear();
            brokers.addAll(brokers(admin, placement.residency()));
            return placement.lack(brokers.stream().map(Rack::siteOf).toList()).isEmpty();
        });
        if (!enough) {
            throw new Refusal(REFUSED, "Too few brokers are running for its placement.");
        }
        HomeAssignment spread = new HomeAssignment(placement.home(), brokers);
        return switch (placement.survival()) {
            case NONE -> spread.onlyAtHome().replicas(partitions, 1);
            case NODE -> spread.replicas(partitions, Math.min(brokers.size(), VoterPlacement.DOMAINS));
            case ZONE -> spread.onlyAtHome().replicas(partitions, VoterPlacement.DOMAINS);
            case REGION -> spread.replicas(partitions, VoterPlacement.DOMAINS);
        };
    }

    /**
     * For further partitions of a topic; empty if its preferred leaders are in several regions.
     *
     * @param regions of the replicas of each existing partition
     */
    public static Optional<HomeAssignment> like(List<List<String>> regions, List<Node> brokers) {
        String home = regions.getFirst().getFirst();
        HomeAssignment spread = new HomeAssignment(home, brokers);
        return Optional.of(regions.stream().flatMap(List::stream).allMatch(home::equals) ? spread.onlyAtHome() : spread)
                .filter(_ -> regions.stream().map(List::getFirst).allMatch(home::equals));
    }

    private HomeAssignment onlyAtHome() {
        return new HomeAssignment(
                home,
                brokers.stream()
                        .filter(each -> Rack.siteOf(each).region().equals(home))
                        .toList());
    }

    public SortedMap<Integer, List<Integer>> replicas(int partitions, int replicas) {
        List<Site> sites = brokers.stream().map(Rack::siteOf).toList();
        List<Site> atHome =
                sites.stream().filter(site -> site.region().equals(home)).toList();
        if (atHome.isEmpty() || brokers.size() < replicas) {
            throw new Refusal(REFUSED, "That takes " + replicas + " running brokers, one of them in " + home + ".");
        }
        SortedMap<Integer, List<Integer>> all = new TreeMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            List<Site> others = new ArrayList<>(sites);
            Collections.rotate(others, partition);
            all.put(
                    partition,
                    Placement.spread(List.of(atHome.get(partition % atHome.size())), others, replicas).stream()
                            .map(site -> Integer.valueOf(site.node().name()))
                            .toList());
        }
        return all;
    }
}

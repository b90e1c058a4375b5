package meridian.kafka.membership;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;

/**
 * Kafka spreads a partition over racks, and knows no hierarchy of them. So a rack is a region if there are several, and
 * otherwise a zone, as {@code REGION/ZONE}.
 */
public final class Rack {
    private Rack() {}

    public static String of(Site self, List<ClusterMember> members) {
        boolean oneRegion =
                members.stream().map(member -> member.site().region()).allMatch(self.region()::equals);
        return oneRegion && !self.zone().equals(Site.NO_ZONE) ? self.failureDomain() : self.region();
    }

    /** Whether a restart would give the broker another rack. */
    public static boolean isOutdated(String rack, Site self, List<ClusterMember> members) {
        return members.stream().noneMatch(member -> member.site().region().isEmpty())
                && !rack.equals(of(self, members));
    }

    /** The sites of all registered brokers by id, including those that are down. */
    public static KafkaFuture<Map<Integer, Site>> ofBrokers(Admin admin) {
        return admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                .nodes()
                .thenApply(brokers -> brokers.stream().collect(Collectors.toMap(Node::id, Rack::siteOf)));
    }

    public static Site siteOf(Node broker) {
        return parse(broker.id(), broker.hasRack() ? broker.rack() : "");
    }

    /** The node's name in the result is the broker's id. */
    public static Site parse(int broker, String rack) {
        String[] parts = rack.split("/", 2);
        return new Site(new NodeId(Integer.toString(broker)), parts[0], parts.length > 1 ? parts[1] : Site.NO_ZONE);
    }
}

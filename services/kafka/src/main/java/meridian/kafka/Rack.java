package meridian.kafka;

import java.util.List;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;

/**
 * Kafka spreads a partition over racks, and knows no hierarchy of them. So a rack is a region if there are several, and
 * otherwise a zone, as {@code REGION/ZONE}.
 */
public final class Rack {
    private Rack() {}

    static String of(Site self, List<ClusterMember> members) {
        boolean oneRegion =
                members.stream().map(member -> member.site().region()).allMatch(self.region()::equals);
        return oneRegion && !self.zone().equals(Site.NO_ZONE) ? self.failureDomain() : self.region();
    }

    /** Whether a restart would give the broker another rack. */
    static boolean isOutdated(String rack, Site self, List<ClusterMember> members) {
        return members.stream().noneMatch(member -> member.site().region().isEmpty())
                && !rack.equals(of(self, members));
    }

    /** The node's name in the result is the broker's id. */
    public static Site parse(int broker, String rack) {
        String[] parts = rack.split("/", 2);
        return new Site(new NodeId(Integer.toString(broker)), parts[0], parts.length > 1 ? parts[1] : Site.NO_ZONE);
    }
}

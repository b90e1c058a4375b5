package meridian.kafka.command;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.cluster.Placement;
import meridian.cluster.Site;
import meridian.command.Failure;
import meridian.kafka.Rack;
import org.apache.kafka.common.Node;

/** Puts each partition's first replica, which Kafka prefers as its leader, in one region, and spreads the others. */
record HomeAssignment(String home, List<Node> brokers) {
    Map<Integer, List<Integer>> replicas(int partitions, int replicas) {
        List<Site> sites = brokers.stream()
                .map(each -> Rack.parse(each.id(), each.hasRack() ? each.rack() : ""))
                .toList();
        List<Site> atHome =
                sites.stream().filter(site -> site.region().equals(home)).toList();
        if (atHome.isEmpty() || brokers.size() < replicas) {
            throw new Failure("That takes " + replicas + " running brokers, one of them in " + home + ".");
        }
        Map<Integer, List<Integer>> all = new TreeMap<>();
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

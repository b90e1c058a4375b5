package meridian.kafka;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.cluster.Placement;
import meridian.cluster.Site;
import org.apache.kafka.common.TopicPartition;

/**
 * Partition reassignment planner.
 *
 * @param sites of the candidate brokers, by id
 * @param replicas the brokers of each partition, the preferred leader first
 */
record ReassignmentPlan(Map<Integer, Site> sites, Map<TopicPartition, List<Integer>> replicas) {
    /**
     * The new replicas of all partitions that have one on this broker. A broker with few replicas
     * replaces it. If none can, the others remain; a partition without any other replica is left out.
     */
    Map<TopicPartition, List<Integer>> without(int broker) {
        Map<Integer, Integer> counts = new HashMap<>();
        replicas.values().forEach(all -> all.forEach(each -> counts.merge(each, 1, Integer::sum)));
        Map<TopicPartition, List<Integer>> moved = new LinkedHashMap<>();
        replicas.forEach((partition, all) -> {
            if (all.contains(broker)) {
                List<Integer> next = new ArrayList<>(all);
                Optional<Integer> heir = replacement(all, broker, counts);
                heir.ifPresent(each -> counts.merge(each, 1, Integer::sum));
                next.replaceAll(each -> each == broker ? heir.orElse(broker) : each);
                next.removeIf(each -> each == broker);
                if (!next.isEmpty()) {
                    moved.put(partition, List.copyOf(next));
                }
            }
        });
        return moved;
    }

    private Optional<Integer> replacement(List<Integer> all, int leaving, Map<Integer, Integer> counts) {
        List<Site> staying = all.stream()
                .filter(each -> each != leaving)
                .flatMap(each -> Stream.ofNullable(sites.get(each)))
                .toList();
        List<Integer> free = sites.keySet().stream()
                .filter(each -> !all.contains(each))
                .sorted(Comparator.comparing((Integer each) -> counts.getOrDefault(each, 0))
                        .thenComparing(each -> each))
                .toList();
        List<Site> candidates = free.stream().map(sites::get).toList();
        return Placement.spread(staying, candidates, staying.size() + 1).stream()
                .skip(staying.size())
                .map(site -> free.get(candidates.indexOf(site)))
                .findFirst();
    }
}

package meridian.kafka.placement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.cluster.Placement;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.Site;
import meridian.component.Topics;
import meridian.kafka.InternalTopics;
import org.apache.kafka.common.TopicPartition;

/**
 * Partition reassignment planner. Kafka stores no placement, so it keeps the one that the replicas have: the region of the
 * preferred leader, and either one region or as many as possible.
 *
 * @param sites of the candidate brokers, by id
 * @param replicas the brokers of each partition, the preferred leader first
 */
record ReassignmentPlan(
        Map<Integer, Site> sites, Map<TopicPartition, List<Integer>> replicas, ResidencyTable residencies) {
    ReassignmentPlan(Map<Integer, Site> sites, Map<TopicPartition, List<Integer>> replicas) {
        this(sites, replicas, ResidencyTable.EMPTY);
    }

    private Residency residencyOf(TopicPartition partition) {
        return residencies.of(Topics.id(partition.topic()));
    }

    /**
     * Returns the new replicas of the partitions that have one outside their residency. Such a replica is replaced if possible, and otherwise dropped.
     *
     * @param known the sites of all brokers, also of those that are no candidates
     */
    Map<TopicPartition, List<Integer>> intoResidencies(Map<Integer, Site> known) {
        Map<Integer, Integer> counts = counts(replicas.values().stream().flatMap(List::stream));
        Map<TopicPartition, List<Integer>> moved = new LinkedHashMap<>();
        replicas.forEach((partition, all) -> {
            List<Integer> next = new ArrayList<>(all);
            if (next.removeIf(each -> !residencyOf(partition).allows(region(each, known)))) {
                fill(partition, next, all.size(), counts);
                moved.put(partition, next);
            }
        });
        moved.values().removeIf(List::isEmpty);
        return moved;
    }

    /** Adds brokers to a partition's list, up to this number. */
    private void fill(TopicPartition partition, List<Integer> brokers, int count, Map<Integer, Integer> counts) {
        List<Integer> free = leastUsedExcept(partition, brokers, counts);
        List<Site> candidates = free.stream().map(sites::get).toList();
        List<Site> existing = brokers.stream()
                .flatMap(each -> Stream.ofNullable(sites.get(each)))
                .toList();
        Placement.spread(existing, candidates, existing.size() + count - brokers.size()).stream()
                .skip(existing.size())
                .forEach(site -> {
                    brokers.add(free.get(candidates.indexOf(site)));
                    counts.merge(brokers.getLast(), 1, Integer::sum);
                });
    }

    /**
     * The new replicas of all partitions that have one on this broker. A broker with few replicas
     * replaces it. If none can, the others remain; a partition without any other replica is left out.
     *
     * @param registered the sites of brokers that are no candidates, such as this one
     */
    Map<TopicPartition, List<Integer>> without(int broker, Map<Integer, Site> registered) {
        Map<Integer, Site> known = new HashMap<>(registered);
        known.putAll(sites);
        Map<Integer, Integer> counts = counts(replicas.values().stream().flatMap(List::stream));
        Map<TopicPartition, List<Integer>> moved = new LinkedHashMap<>();
        replicas.forEach((partition, all) -> {
            if (all.contains(broker)) {
                List<Integer> next = new ArrayList<>(all);
                Optional<Integer> heir = replacement(partition, all, broker, known, counts);
                heir.ifPresent(each -> counts.merge(each, 1, Integer::sum));
                next.replaceAll(each -> each == broker ? heir.orElse(broker) : each);
                next.removeIf(each -> each == broker);
                String home = region(all.getFirst(), known);
                next.sort(Comparator.comparing(each -> !region(each, known).equals(home)));
                // A restricted partition stays under-replicated until an allowed broker can take the replica.
                if (!next.isEmpty()
                        && (heir.isPresent() || !residencyOf(partition).restricts())) {
                    moved.put(partition, List.copyOf(next));
                }
            }
        });
        return moved;
    }

    /**
     * The new replicas of some partitions, which give this broker its share of each topic and of the preferred leaders. No
     * partition loses a region or a zone, and its preferred leader stays in its region.
     */
    Map<TopicPartition, List<Integer>> toward(int broker, int movesMax) {
        Map<Integer, Integer> total = counts(replicas.values().stream().flatMap(List::stream));
        Map<TopicPartition, List<Integer>> moved = new LinkedHashMap<>();
        Map<String, Map<TopicPartition, List<Integer>>> topics = replicas.entrySet().stream()
                .filter(each -> sites.keySet().containsAll(each.getValue()))
                .collect(Collectors.groupingBy(
                        each -> each.getKey().topic(),
                        TreeMap::new,
                        Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        for (Map<TopicPartition, List<Integer>> topic : topics.values()) {
            Stream.generate(() -> nextMove(topic, broker, total))
                    .takeWhile(Optional::isPresent)
                    .flatMap(Optional::stream)
                    .limit(movesMax - moved.size())
                    .forEach(move -> {
                        topic.put(move.partition, move.after());
                        moved.put(move.partition, move.after());
                        total.merge(move.from, -1, Integer::sum);
                        total.merge(broker, 1, Integer::sum);
                    });
        }
        return moved;
    }

    /**
     * The new replicas of the partitions that have fewer than the factor. Their preferred leaders are spread within their region.
     *
     * @param wanted whether a topic with this number of replicas should get more
     */
    Map<TopicPartition, List<Integer>> raised(int factor, BiPredicate<String, Integer> wanted) {
        Map<Integer, Integer> counts = counts(replicas.values().stream().flatMap(List::stream));
        Map<TopicPartition, List<Integer>> raised = new LinkedHashMap<>();
        replicas.forEach((partition, all) -> {
            if (all.size() < factor
                    && wanted.test(partition.topic(), all.size())
                    && !leastUsedExcept(partition, all, counts).isEmpty()) {
                List<Integer> next = new ArrayList<>(all);
                fill(partition, next, factor, counts);
                Collections.rotate(next, partition.partition());
                next.sort(Comparator.comparing(each -> !region(each, sites).equals(region(all.getFirst(), sites))));
                raised.put(partition, next);
            }
        });
        return raised;
    }

    private List<Integer> leastUsedExcept(TopicPartition partition, List<Integer> taken, Map<Integer, Integer> counts) {
        return sites.keySet().stream()
                .filter(each -> !taken.contains(each) && residencyOf(partition).allows(region(each, sites)))
                .sorted(Comparator.comparing((Integer each) -> counts.getOrDefault(each, 0))
                        .thenComparing(each -> each))
                .toList();
    }

    private record Move(TopicPartition partition, List<Integer> before, int from, int to) {
        List<Integer> after() {
            return before.stream().map(each -> each == from ? to : each).toList();
        }

        boolean isOfLeader() {
            return before.getFirst() == from;
        }

        int surplus(Map<Integer, Integer> counts) {
            return counts.getOrDefault(from, 0) - counts.getOrDefault(to, 0);
        }
    }

    private Optional<Move> nextMove(Map<TopicPartition, List<Integer>> topic, int to, Map<Integer, Integer> total) {
        Map<Integer, Integer> held = counts(topic.values().stream().flatMap(List::stream));
        Map<Integer, Integer> led = counts(topic.values().stream().map(List::getFirst));
        return topic.entrySet().stream()
                .filter(each -> !each.getValue().contains(to)
                        && residencyOf(each.getKey()).allows(region(to, sites)))
                .flatMap(each ->
                        each.getValue().stream().map(from -> new Move(each.getKey(), each.getValue(), from, to)))
                .filter(move -> move.surplus(held) > 1 || (move.surplus(held) == 1 && move.surplus(total) > 1))
                .filter(this::keepsPlacement)
                .max(Comparator.comparingInt((Move move) -> move.surplus(held))
                        .thenComparingInt(move -> move.isOfLeader() ? move.surplus(led) : 1)
                        .thenComparingInt(move -> move.surplus(total)));
    }

    private boolean keepsPlacement(Move move) {
        boolean sameRegion = distinct(List.of(move.from, move.to), Site::region) == 1;
        return sameRegion
                ? distinct(move.after(), Site::failureDomain) >= distinct(move.before, Site::failureDomain)
                : !move.isOfLeader()
                        && !staysInOneRegion(move.partition, move.before, sites)
                        && distinct(move.after(), Site::region) > distinct(move.before, Site::region);
    }

    /** Internal topics serve all regions, so they spread when the cluster gets more. */
    private static boolean staysInOneRegion(TopicPartition partition, List<Integer> brokers, Map<Integer, Site> known) {
        return !InternalTopics.contains(partition.topic())
                && brokers.stream().map(each -> region(each, known)).distinct().count() == 1;
    }

    private static String region(int broker, Map<Integer, Site> known) {
        return Optional.ofNullable(known.get(broker)).map(Site::region).orElse("");
    }

    private long distinct(List<Integer> brokers, Function<Site, String> domain) {
        return brokers.stream()
                .flatMap(each -> Stream.ofNullable(sites.get(each)))
                .map(domain)
                .distinct()
                .count();
    }

    private static Map<Integer, Integer> counts(Stream<Integer> brokers) {
        return brokers.collect(Collectors.toMap(each -> each, _ -> 1, Integer::sum, HashMap::new));
    }

    private Optional<Integer> replacement(
            TopicPartition partition,
            List<Integer> all,
            int leaving,
            Map<Integer, Site> known,
            Map<Integer, Integer> counts) {
        List<Site> staying = all.stream()
                .filter(each -> each != leaving)
                .flatMap(each -> Stream.ofNullable(known.get(each)))
                .toList();
        List<Integer> free = leastUsedExcept(partition, all, counts);
        List<Site> candidates = free.stream().map(sites::get).toList();
        List<Site> chosen = all.getFirst() == leaving || staysInOneRegion(partition, all, known)
                ? Placement.within(region(leaving, known), staying, candidates, staying.size() + 1)
                : Placement.spread(staying, candidates, staying.size() + 1);
        return chosen.stream()
                .skip(staying.size())
                .map(site -> free.get(candidates.indexOf(site)))
                .findFirst();
    }
}

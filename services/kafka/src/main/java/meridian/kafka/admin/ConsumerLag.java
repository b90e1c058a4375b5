package meridian.kafka.admin;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.kafka.feed.Feeds;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Consumer lag per group. The store's leader queries it for all groups. */
public final class ConsumerLag {

    /** Each group is one time series. */
    private static final int GROUPS_MAX = 1_000;

    private ConsumerLag() {}

    public static Map<String, Double> of(Admin admin) throws InterruptedException, ExecutionException {
        List<String> groups = admin.listGroups(ListGroupsOptions.forConsumerGroups()).all().get().stream()
                .map(GroupListing::groupId)
                .filter(group -> !Feeds.isFeedGroup(group))
                .sorted()
                .limit(GROUPS_MAX)
                .toList();
        if (groups.isEmpty()) {
            return Map.of();
        }
        Map<String, Map<TopicPartition, OffsetAndMetadata>> positions = admin.listConsumerGroupOffsets(groups.stream()
                        .collect(Collectors.toMap(Function.identity(), _ -> new ListConsumerGroupOffsetsSpec())))
                .all()
                .get();
        Set<TopicPartition> read = new HashSet<>();
        positions.values().forEach(each -> read.addAll(each.keySet()));
        Map<TopicPartition, ListOffsetsResultInfo> ends = admin.listOffsets(
                        read.stream().collect(Collectors.toMap(Function.identity(), _ -> OffsetSpec.latest())))
                .all()
                .get();
        Map<String, Double> lags = new HashMap<>();
        positions.forEach((group, of) -> lags.put(group, lag(of, ends)));
        return Map.copyOf(lags);
    }

    /** A partition that a group has not begun to read has no position yet. */
    private static double lag(
            Map<TopicPartition, OffsetAndMetadata> positions, Map<TopicPartition, ListOffsetsResultInfo> ends) {
        double lag = 0;
        for (Map.Entry<TopicPartition, OffsetAndMetadata> each : positions.entrySet()) {
            ListOffsetsResultInfo end = ends.get(each.getKey());
            if (end != null && each.getValue() != null) {
                lag += Math.max(0, end.offset() - each.getValue().offset());
            }
        }
        return lag;
    }
}

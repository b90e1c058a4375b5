package meridian.kafka.admin;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.api.Endpoints;
import meridian.api.Request;
import meridian.component.NodeContext;
import meridian.kafka.GroupApi;
import meridian.kafka.LocalTopics;
import meridian.kafka.feed.Feeds;
import meridian.server.Refusal;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Serves {@link GroupApi}.
 *
 * @param used returns nothing until Kafka has been used: there are no groups then, and a request does not start it
 */
public record ConsumerGroups(Supplier<Optional<Admin>> used) {
    private static final String GROUP = "group";
    private static final int GROUPS_WITH_LAG_MAX = 300;

    public void register(NodeContext node) {
        Endpoints api = node.api().forUsersOf(GROUP);
        api.read(
                GroupApi.LIST,
                (request, _) -> used.get()
                        .filter(_ -> request.user().hasAny(GROUP))
                        .map(admin -> list(request, admin))
                        .orElse(new GroupApi.Group[0]));
        api.read(GroupApi.SHOW, this::show);
        api.audited(GroupApi.RESET, this::reset);
    }

    private static GroupApi.Group[] list(Request request, Admin admin) {
        List<GroupListing> groups = LocalTopics.await(admin.listGroups().all()).stream()
                .filter(group ->
                        !Feeds.isFeedGroup(group.groupId()) && request.may(GROUP, Action.READ, group.groupId()))
                .sorted(Comparator.comparing(GroupListing::groupId))
                .toList();
        Map<String, Long> lags = lags(
                request,
                admin,
                groups.stream()
                        .filter(group -> !group.type().equals(Optional.of(GroupType.SHARE)))
                        .map(GroupListing::groupId)
                        .limit(GROUPS_WITH_LAG_MAX)
                        .toList());
        return groups.stream()
                .map(group -> new GroupApi.Group(
                        group.groupId(),
                        group.type().map(String::valueOf).orElse(""),
                        group.groupState().map(String::valueOf).orElse(""),
                        lags.get(group.groupId())))
                .toArray(GroupApi.Group[]::new);
    }

    /** A partition without a leader must not hide the groups. */
    private static Map<String, Long> lags(Request request, Admin admin, List<String> groups) {
        Map<String, Long> lags = new HashMap<>();
        try {
            Map<String, Map<TopicPartition, Long>> positions = positions(admin, groups);
            Map<TopicPartition, Long> ends = offsets(
                    admin,
                    positions.values().stream()
                            .flatMap(each -> each.keySet().stream())
                            .distinct()
                            .toList(),
                    OffsetSpec.latest());
            positions.forEach((group, read) -> lags.put(
                    group,
                    progress(read, ends)
                            .filter(each -> request.may("topic", Action.READ, each.topic()))
                            .mapToLong(GroupApi.Progress::lag)
                            .sum()));
        } catch (Refusal _) {
            // They are listed without their lags.
        }
        return lags;
    }

    /** Returns the committed offsets of each group; partitions without a commit are absent. */
    private static Map<String, Map<TopicPartition, Long>> positions(Admin admin, List<String> groups) {
        Map<String, Map<TopicPartition, Long>> found = new HashMap<>();
        if (!groups.isEmpty()) {
            var all = groups.stream().collect(Collectors.toMap(each -> each, _ -> new ListConsumerGroupOffsetsSpec()));
            LocalTopics.await(admin.listConsumerGroupOffsets(all).all())
                    .forEach((group, read) -> found.put(
                            group,
                            read.entrySet().stream()
                                    .filter(each -> each.getValue() != null)
                                    .collect(Collectors.toMap(
                                            Map.Entry::getKey,
                                            each -> each.getValue().offset()))));
        }
        return found;
    }

    private static Map<TopicPartition, Long> offsets(
            Admin admin, Collection<TopicPartition> partitions, OffsetSpec which) {
        return LocalTopics.offsets(admin, List.copyOf(partitions), which, IsolationLevel.READ_UNCOMMITTED);
    }

    private static Stream<GroupApi.Progress> progress(
            Map<TopicPartition, Long> positions, Map<TopicPartition, Long> ends) {
        return positions.entrySet().stream().map(each -> {
            long end = ends.getOrDefault(each.getKey(), each.getValue());
            return new GroupApi.Progress(
                    each.getKey().topic(), each.getKey().partition(), each.getValue(), end, end - each.getValue());
        });
    }

    /** Returns the group's offsets in the topics that the caller may read. */
    private Map<TopicPartition, Long> committed(Request request, String group) {
        request.require(GROUP, Action.READ, group);
        Refusal.unless(
                !Feeds.isFeedGroup(group),
                REFUSED,
                group + " holds the revision that a feed has reached, and no offsets.");
        Map<TopicPartition, Long> positions = new HashMap<>();
        used.get()
                .ifPresent(admin ->
                        positions.putAll(positions(admin, List.of(group)).getOrDefault(group, Map.of())));
        positions.keySet().removeIf(partition -> !request.may("topic", Action.READ, partition.topic()));
        if (positions.isEmpty()) {
            throw new Refusal(NOT_FOUND, "The group " + group + " does not exist or has no committed offsets.");
        }
        return positions;
    }

    private GroupApi.Progress[] show(Request request, String group) {
        Map<TopicPartition, Long> positions = committed(request, group);
        return progress(
                        positions,
                        offsets(used.get().orElseThrow(LocalTopics::notReady), positions.keySet(), OffsetSpec.latest()))
                .sorted(Comparator.comparing(GroupApi.Progress::topic).thenComparingInt(GroupApi.Progress::partition))
                .toArray(GroupApi.Progress[]::new);
    }

    private int reset(Request request, GroupApi.Reset reset) {
        Set<TopicPartition> partitions = committed(request, reset.name()).keySet();
        Admin admin = used.get().orElseThrow(LocalTopics::notReady);
        Map<TopicPartition, OffsetAndMetadata> moved = new HashMap<>();
        offsets(
                        admin,
                        partitions,
                        reset.to() == GroupApi.Position.EARLIEST ? OffsetSpec.earliest() : OffsetSpec.latest())
                .forEach((partition, offset) -> moved.put(partition, new OffsetAndMetadata(offset)));
        LocalTopics.await(admin.alterConsumerGroupOffsets(reset.name(), moved).all());
        return moved.size();
    }
}

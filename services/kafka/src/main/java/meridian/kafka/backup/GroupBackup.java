package meridian.kafka.backup;

import static meridian.kafka.LocalTopics.await;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.server.Refusal;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A consumer or share group's settings, and its offsets in one topic.
 *
 * @param offsets by partition
 */
public record GroupBackup(String id, boolean share, Map<String, String> settings, Map<Integer, Offset> offsets) {
    record Offset(long offset, String metadata) {}

    /** By topic. */
    public static Map<String, List<GroupBackup>> readAll(Admin admin) {
        Map<String, List<GroupBackup>> all = new HashMap<>();
        for (GroupListing group : await(admin.listGroups().all())) {
            boolean share = group.type().equals(Optional.of(GroupType.SHARE));
            Map<String, String> settings = settings(admin, group.groupId());
            Map<String, Map<Integer, Offset>> topics = new HashMap<>();
            readOffsets(
                    admin,
                    group.groupId(),
                    share,
                    (partition, offset) -> topics.computeIfAbsent(partition.topic(), _ -> new TreeMap<>())
                            .put(partition.partition(), offset));
            topics.forEach((topic, offsets) -> all.computeIfAbsent(topic, _ -> new ArrayList<>())
                    .add(new GroupBackup(group.groupId(), share, settings, offsets)));
        }
        return all;
    }

    /** A queue's group has settings before it exists. */
    static GroupBackup ofQueue(Admin admin, String topic) {
        return new GroupBackup(topic, true, settings(admin, topic), Map.of());
    }

    private static Map<String, String> settings(Admin admin, String id) {
        return TopicSource.settings(
                admin,
                new ConfigResource(ConfigResource.Type.GROUP, id),
                ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);
    }

    private static void readOffsets(Admin admin, String id, boolean share, BiConsumer<TopicPartition, Offset> each) {
        if (share) {
            await(admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo(id))
                    .forEach((partition, info) -> Optional.ofNullable(info)
                            .ifPresent(found -> each.accept(partition, new Offset(found.startOffset(), ""))));
        } else {
            await(admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata())
                    .forEach((partition, info) -> Optional.ofNullable(info)
                            .ifPresent(found -> each.accept(partition, new Offset(found.offset(), found.metadata()))));
        }
    }

    void restore(Admin admin, String topic) {
        if (!settings.isEmpty()) {
            TopicSource.configure(
                    admin, new ConfigResource(ConfigResource.Type.GROUP, id), settings.keySet(), settings);
        }
        try {
            if (!offsets.isEmpty()) {
                await(
                        share
                                ? admin.alterShareGroupOffsets(id, byPartition(topic, Offset::offset))
                                        .all()
                                : admin.alterConsumerGroupOffsets(
                                                id,
                                                byPartition(
                                                        topic,
                                                        each -> new OffsetAndMetadata(each.offset, each.metadata)))
                                        .all());
            }
        } catch (Refusal e) {
            throw new Refusal(
                    REFUSED,
                    "Restored the messages, but not the offsets of group " + id + ", which must have no members. "
                            + e.getMessage(),
                    e);
        }
    }

    private <T> Map<TopicPartition, T> byPartition(String topic, Function<Offset, T> value) {
        return offsets.entrySet().stream()
                .collect(Collectors.toMap(
                        each -> new TopicPartition(topic, each.getKey()), each -> value.apply(each.getValue())));
    }
}

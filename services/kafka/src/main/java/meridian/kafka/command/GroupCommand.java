package meridian.kafka.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.command.Failure;
import meridian.command.OutputFormat;
import meridian.kafka.feed.Feeds;
import meridian.server.Json;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows consumer groups and resets their offsets. */
abstract class GroupCommand extends AdminCommand {
    @Command(
            description = "Lists the consumer groups that you have access to.",
            footer = {"", "Examples:", "  meridian kafka group list"})
    static final class ListGroups extends GroupCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Override
        void run(Admin admin) {
            List<GroupListing> groups = KafkaOptions.get(admin.listGroups().all()).stream()
                    .sorted(Comparator.comparing(GroupListing::groupId))
                    .toList();
            switch (output) {
                case json -> {
                    ObjectNode root = Json.object();
                    groups.forEach(each -> root.withArray("groups")
                            .addObject()
                            .put("name", each.groupId())
                            .put("type", type(each))
                            .put("state", state(each)));
                    screen.json(root);
                }
                case text ->
                    screen.table(
                            "GROUP TYPE STATE",
                            groups.stream().map(each -> List.of(each.groupId(), type(each), state(each))));
            }
        }

        private static String type(GroupListing group) {
            return group.type().map(String::valueOf).orElse("-");
        }

        private static String state(GroupListing group) {
            return group.groupState().map(String::valueOf).orElse("-");
        }
    }

    /** A group's committed offset in one partition, and the end offset. */
    record Progress(TopicPartition partition, long position, long end) {
        long lag() {
            return end - position;
        }
    }

    List<Progress> progress(Admin admin, String group) {
        if (Feeds.isFeedGroup(group)) {
            throw new Failure(group + " holds the revision that a feed has reached, and no offsets.");
        }
        Map<TopicPartition, OffsetAndMetadata> positions =
                KafkaOptions.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
        if (positions.isEmpty()) {
            throw new Failure("The group " + group + " does not exist or has no committed offsets.");
        }
        Map<TopicPartition, Long> ends = offsets(admin, positions, _ -> OffsetSpec.latest());
        return positions.entrySet().stream()
                .map(each ->
                        new Progress(each.getKey(), each.getValue().offset(), ends.getOrDefault(each.getKey(), 0L)))
                .sorted(Comparator.comparing((Progress each) -> each.partition().topic())
                        .thenComparingInt(each -> each.partition().partition()))
                .toList();
    }

    static Map<TopicPartition, Long> offsets(
            Admin admin, Map<TopicPartition, OffsetAndMetadata> positions, Function<TopicPartition, OffsetSpec> which) {
        Map<TopicPartition, ListOffsetsResult.ListOffsetsResultInfo> found = KafkaOptions.get(
                admin.listOffsets(positions.keySet().stream().collect(Collectors.toMap(each -> each, which)))
                        .all());
        Map<TopicPartition, Long> offsets =
                new TreeMap<>(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));
        found.forEach((partition, info) -> offsets.put(partition, info.offset()));
        return offsets;
    }

    @Command(
            description = "Shows a group's offsets and lag.",
            footer = {"", "Examples:", "  meridian kafka group describe billing"})
    static final class Describe extends GroupCommand {
        @Parameters(paramLabel = "GROUP", description = "The group's name.")
        private String group = "";

        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Override
        void run(Admin admin) {
            List<Progress> progress = progress(admin, group);
            switch (output) {
                case json -> {
                    ObjectNode root = Json.object().put("group", group);
                    progress.forEach(each -> root.withArray("partitions")
                            .addObject()
                            .put("topic", each.partition().topic())
                            .put("partition", each.partition().partition())
                            .put("position", each.position())
                            .put("end", each.end())
                            .put("lag", each.lag()));
                    screen.json(root);
                }
                case text -> {
                    List<List<String>> rows =
                            new ArrayList<>(List.of(List.of("TOPIC", "PARTITION", "POSITION", "END", "LAG")));
                    progress.forEach(each -> rows.add(List.of(
                            each.partition().topic(),
                            Integer.toString(each.partition().partition()),
                            Long.toString(each.position()),
                            Long.toString(each.end()),
                            Long.toString(each.lag()))));
                    screen.table(rows);
                }
            }
        }
    }

    /** The target of an offset reset. */
    enum Target {
        earliest,
        latest
    }

    @Command(
            description = "Resets all offsets of a group that has no members.",
            footer = {"", "Examples:", "  meridian kafka group reset billing --to earliest"})
    static final class Reset extends GroupCommand {
        @Parameters(paramLabel = "GROUP", description = "The group's name.")
        private String group = "";

        @Option(names = "--to", required = true, paramLabel = "WHERE", description = "earliest or latest.")
        private Target target = Target.earliest;

        @Override
        void run(Admin admin) {
            Map<TopicPartition, OffsetAndMetadata> positions =
                    KafkaOptions.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
            OffsetSpec where = target == Target.earliest ? OffsetSpec.earliest() : OffsetSpec.latest();
            Map<TopicPartition, OffsetAndMetadata> moved = offsets(admin, positions, _ -> where).entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, each -> new OffsetAndMetadata(each.getValue())));
            KafkaOptions.get(admin.alterConsumerGroupOffsets(group, moved).all());
            screen.remark("Moved " + group + " to the " + target + " in " + moved.size() + " partitions.");
        }
    }
}

package meridian.kafka.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.command.OutputFormat;
import meridian.component.application.PlacementOptions;
import meridian.server.Json;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates and alters topics. */
abstract class TopicCommand extends AdminCommand {
    /** Kafka's setting for the number of messages between flushes. */
    private static final String FLUSH = "flush.messages";

    private static final String NEVER = Long.toString(Long.MAX_VALUE);

    static Map<String, String> settings(Map<String, String> given, @Nullable Boolean fsync) {
        Map<String, String> settings = new HashMap<>(given);
        if (fsync != null) {
            settings.put(FLUSH, fsync ? "1" : NEVER);
        }
        return settings;
    }

    @Command(
            description = "Creates a topic.",
            footer = {
                "",
                "A message is acknowledged when it is on disk on two nodes. --no-fsync acknowledges it in their memory:",
                "faster, but the last acknowledged messages are lost if they lose power together.",
                "",
                "Examples:",
                "  meridian kafka topic create orders --partitions 12 --home eu --survive region",
                "  meridian kafka topic create clicks --no-fsync --set retention.ms=86400000"
            })
    static final class Create extends TopicCommand {
        @Parameters(paramLabel = "NAME", description = "The topic's name.")
        private String name = "";

        @Option(names = "--partitions", paramLabel = "N", description = "The number of partitions (default: 1).")
        private @Nullable Integer partitions;

        @Option(names = "--no-fsync", description = "Acknowledge messages before they are on disk.")
        private boolean unsafe;

        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A topic setting, by its Kafka name.")
        private Map<String, String> settings = Map.of();

        @Override
        void run(Admin admin) {
            NewTopic topic = new NewTopic(name, Optional.ofNullable(partitions), Optional.empty())
                    .configs(settings(settings, unsafe ? Boolean.FALSE : null));
            create(admin, List.of(topic), placement);
            screen.remark("Created topic \"" + name + "\".");
        }
    }

    @Command(
            description = "Lists the topics that you have access to.",
            footer = {"", "Examples:", "  meridian kafka topic list"})
    static final class ListTopics extends TopicCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Override
        void run(Admin admin) {
            List<TopicDescription> topics = KafkaOptions.get(admin.describeTopics(
                                    KafkaOptions.get(admin.listTopics().names()))
                            .allTopicNames())
                    .values()
                    .stream()
                    .sorted(Comparator.comparing(TopicDescription::name))
                    .toList();
            switch (output) {
                case json -> {
                    ObjectNode root = Json.object();
                    root.putArray("topics")
                            .addAll(topics.stream().map(TopicCommand::json).toList());
                    screen.json(root);
                }
                case text ->
                    screen.table(
                            "TOPIC PARTITIONS REPLICAS",
                            topics.stream()
                                    .map(topic -> List.of(
                                            topic.name(),
                                            Integer.toString(topic.partitions().size()),
                                            Integer.toString(topic.partitions()
                                                    .getFirst()
                                                    .replicas()
                                                    .size()))));
            }
        }
    }

    @Command(
            description = "Shows a topic's partition assignment and its non-default settings.",
            footer = {"", "Examples:", "  meridian kafka topic describe orders"})
    static final class Describe extends TopicCommand {
        @Parameters(paramLabel = "NAME", description = "The topic's name.")
        private String name = "";

        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Override
        void run(Admin admin) {
            TopicDescription topic = KafkaOptions.get(
                    admin.describeTopics(List.of(name)).topicNameValues().get(name));
            Map<String, String> own = ownSettings(admin, name);
            switch (output) {
                case json -> {
                    ObjectNode root = json(topic);
                    own.forEach(root.putObject("settings")::put);
                    screen.json(root);
                }
                case text -> {
                    List<List<String>> rows =
                            new ArrayList<>(List.of(List.of("PARTITION", "LEADER", "REPLICAS", "IN SYNC")));
                    topic.partitions()
                            .forEach(each -> rows.add(List.of(
                                    Integer.toString(each.partition()),
                                    leader(each),
                                    ids(each.replicas()),
                                    ids(each.isr()))));
                    screen.table(rows);
                    own.forEach((key, value) -> screen.print(key + "=" + value));
                }
            }
        }
    }

    @Command(
            description = "Adds partitions to a topic, or changes its settings.",
            footer = {
                "",
                "Adding partitions changes which partition a key maps to.",
                "",
                "Examples:",
                "  meridian kafka topic alter orders --partitions 24",
                "  meridian kafka topic alter orders --set retention.ms=-1 --fsync"
            })
    static final class Alter extends TopicCommand {
        @Parameters(paramLabel = "NAME", description = "The topic's name.")
        private String name = "";

        @Option(
                names = "--partitions",
                paramLabel = "N",
                description = "The new number of partitions; it cannot decrease.")
        private @Nullable Integer partitions;

        @Option(
                names = "--fsync",
                negatable = true,
                description = "Acknowledge messages when they are on disk, or with --no-fsync before.")
        private @Nullable Boolean fsync;

        @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A topic setting, by its Kafka name.")
        private Map<String, String> settings = Map.of();

        @Override
        void run(Admin admin) {
            if (partitions != null) {
                KafkaOptions.get(admin.createPartitions(Map.of(name, increase(admin, partitions)))
                        .all());
            }
            List<AlterConfigOp> changes = settings(settings, fsync).entrySet().stream()
                    .map(each -> new AlterConfigOp(
                            new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                    .toList();
            if (!changes.isEmpty()) {
                KafkaOptions.get(admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), changes))
                        .all());
            }
            screen.remark("Changed " + name + ".");
        }

        private NewPartitions increase(Admin admin, int total) {
            List<List<String>> regions = TopicResource.regions(admin, name);
            return HomeAssignment.like(
                            regions,
                            List.copyOf(KafkaOptions.get(admin.describeCluster().nodes())))
                    .map(home -> home.replicas(total, regions.getFirst().size()).tailMap(regions.size()))
                    .map(added -> NewPartitions.increaseTo(total, List.copyOf(added.values())))
                    .orElseGet(() -> NewPartitions.increaseTo(total));
        }
    }

    @Command(
            description = "Deletes a topic with all its messages.",
            footer = {"", "Examples:", "  meridian kafka topic delete orders"})
    static final class Delete extends TopicCommand {
        @Parameters(paramLabel = "NAME", description = "The topic's name.")
        private String name = "";

        @Override
        void run(Admin admin) {
            KafkaOptions.get(admin.deleteTopics(List.of(name)).all());
            screen.remark("Deleted " + name + ".");
        }
    }

    /** Those that differ from the brokers' defaults. */
    static Map<String, String> ownSettings(Admin admin, String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return KafkaOptions.get(
                        admin.describeConfigs(List.of(resource)).values().get(resource))
                .entries()
                .stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value, (first, _) -> first, TreeMap::new));
    }

    private static ObjectNode json(TopicDescription topic) {
        ObjectNode root = Json.object().put("name", topic.name());
        for (TopicPartitionInfo each : topic.partitions()) {
            ObjectNode partition = root.withArray("partitions").addObject().put("partition", each.partition());
            Optional.ofNullable(each.leader()).ifPresent(leader -> partition.put("leader", leader.id()));
            each.replicas().forEach(node -> partition.withArray("replicas").add(node.id()));
            each.isr().forEach(node -> partition.withArray("inSync").add(node.id()));
        }
        return root;
    }

    private static String leader(TopicPartitionInfo partition) {
        return Optional.ofNullable(partition.leader()).map(Node::idString).orElse("none");
    }

    private static String ids(List<Node> nodes) {
        return nodes.stream().map(Node::idString).collect(Collectors.joining(","));
    }
}

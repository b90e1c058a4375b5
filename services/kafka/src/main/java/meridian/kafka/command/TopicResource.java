package meridian.kafka.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.FileSection;
import meridian.component.application.ResourceType;
import meridian.kafka.InternalTopics;
import meridian.kafka.Rack;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The topics of an application file. Kafka stores no placement, so it is derived from the replicas. */
public final class TopicResource implements ResourceType<TopicResource.Spec> {

    /** @param home empty if the preferred leaders are in several regions */
    public record Spec(String home, String survive, int partitions, Map<String, String> settings) {
        public Spec {
            // The setting that the goal implies is neither compared nor exported.
            settings = new TreeMap<>(settings);
            HomeAssignment.settings(Survival.parse(survive), Map.of()).forEach(settings::remove);
        }
    }

    @Override
    public FileSection section() {
        return new FileSection("topics", "topic", FileSection.Content.DATA);
    }

    @Override
    public ObjectNode schema() {
        return Declaration.schema(TopicResource::read, "A topic");
    }

    @Override
    public Spec parse(Declaration declaration) {
        return declaration.read(TopicResource::read);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return Optional.of("the name is reserved").filter(_ -> InternalTopics.contains(name));
    }

    private static Spec read(Fields fields, VoterPlacement placement) {
        return new Spec(
                placement.home(),
                placement.survival().word(),
                fields.value(
                        "partitions",
                        Kinds.number("a whole number from 1 to 10000", 1, 10_000),
                        "1",
                        "The number of partitions. It cannot decrease."),
                fields.namedValues("settings", Kinds.TEXT, "Topic settings, by their names in Kafka."));
    }

    private static Admin admin(ApplyContext context) {
        return new KafkaOptions(
                        context.remote(),
                        context.command().disk(),
                        context.command().passwords())
                .admin();
    }

    @Override
    public Set<String> names(ApplyContext context) {
        try (Admin admin = admin(context)) {
            return KafkaOptions.get(admin.listTopics().names()).stream()
                    .filter(name -> !InternalTopics.contains(name))
                    .collect(Collectors.toSet());
        }
    }

    @Override
    public Spec get(ApplyContext context, String name) {
        try (Admin admin = admin(context)) {
            List<List<String>> regions = regions(admin, name);
            List<String> homes = regions.stream().map(List::getFirst).distinct().toList();
            return new Spec(
                    homes.size() == 1 ? homes.getFirst() : "",
                    Collections.min(regions.stream()
                                    .map(TopicResource::survival)
                                    .toList())
                            .word(),
                    regions.size(),
                    TopicCommand.ownSettings(admin, name));
        }
    }

    /** Of the replicas of each partition; empty for the replica of a broker that was removed. */
    static List<List<String>> regions(Admin admin, String topic) {
        Map<Integer, Site> sites = KafkaOptions.get(Rack.ofBrokers(admin));
        return KafkaOptions.get(
                        admin.describeTopics(List.of(topic)).topicNameValues().get(topic))
                .partitions()
                .stream()
                .map(partition -> partition.replicas().stream()
                        .map(broker -> sites.getOrDefault(broker.id(), Rack.siteOf(broker))
                                .region())
                        .toList())
                .toList();
    }

    /** @param regions of a partition's replicas */
    private static Survival survival(List<String> regions) {
        if (regions.size() < VoterPlacement.DOMAINS) {
            return Survival.NONE;
        }
        return Set.copyOf(regions).size() < VoterPlacement.DOMAINS ? Survival.ZONE : Survival.REGION;
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("survive");
    }

    @Override
    public void check(ApplyContext context, String name, Optional<Spec> current, Spec wanted) {
        try (Admin admin = admin(context)) {
            if (current.isEmpty()) {
                NewTopic topic = new NewTopic(name, assignment(admin, wanted))
                        .configs(HomeAssignment.settings(Survival.parse(wanted.survive), wanted.settings));
                KafkaOptions.get(admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true))
                        .all());
            } else {
                Declaration.require(
                        wanted.partitions >= current.get().partitions,
                        "it has " + current.get().partitions + " partitions, and their number cannot decrease");
                KafkaOptions.get(admin.incrementalAlterConfigs(
                                settingChanges(name, current.get(), wanted),
                                new AlterConfigsOptions().validateOnly(true))
                        .all());
            }
        }
    }

    @Override
    public void apply(ApplyContext context, String name, Optional<Spec> current, Spec wanted) {
        try (Admin admin = admin(context)) {
            if (current.isEmpty()) {
                KafkaOptions.get(admin.createTopics(List.of(new NewTopic(name, assignment(admin, wanted))
                                .configs(HomeAssignment.settings(Survival.parse(wanted.survive), wanted.settings))))
                        .all());
            } else {
                update(admin, name, current.get(), wanted);
            }
        }
    }

    private static void update(Admin admin, String name, Spec current, Spec wanted) {
        KafkaOptions.get(admin.incrementalAlterConfigs(settingChanges(name, current, wanted))
                .all());
        SortedMap<Integer, List<Integer>> replicas = assignment(admin, wanted);
        if (wanted.partitions > current.partitions) {
            NewPartitions added = NewPartitions.increaseTo(
                    wanted.partitions,
                    List.copyOf(replicas.tailMap(current.partitions).values()));
            KafkaOptions.get(admin.createPartitions(Map.of(name, added)).all());
        }
        if (!wanted.home.equals(current.home)) {
            Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
            replicas.forEach((partition, brokers) ->
                    moves.put(new TopicPartition(name, partition), Optional.of(new NewPartitionReassignment(brokers))));
            KafkaOptions.get(admin.alterPartitionReassignments(moves).all());
        }
    }

    private static Map<ConfigResource, Collection<AlterConfigOp>> settingChanges(
            String name, Spec current, Spec wanted) {
        Map<String, AlterConfigOp> changes = new HashMap<>();
        current.settings.forEach((key, value) ->
                changes.put(key, new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.DELETE)));
        wanted.settings.forEach((key, value) ->
                changes.put(key, new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        return Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), changes.values());
    }

    private static SortedMap<Integer, List<Integer>> assignment(Admin admin, Spec spec) {
        return HomeAssignment.assign(
                admin, new VoterPlacement(spec.home, Survival.parse(spec.survive)), spec.partitions);
    }

    @Override
    public void delete(ApplyContext context, String name) {
        try (Admin admin = admin(context)) {
            KafkaOptions.get(admin.deleteTopics(List.of(name)).all());
        }
    }

    @Override
    public List<String> grants(String name) {
        return List.of("readwrite topic " + name);
    }
}

package meridian.kafka.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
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
import meridian.base.Poll;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.command.Failure;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.FileSection;
import meridian.component.application.ResourceType;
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
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The topics of an application file. Kafka stores no placement, so it is derived from the replicas. */
public final class TopicResource implements ResourceType<TopicResource.Spec> {
    private static final Duration BROKERS_TIMEOUT = Duration.ofMinutes(2);

    /** @param home empty if the preferred leaders are in several regions */
    public record Spec(String home, String survive, int partitions, Map<String, String> settings) {}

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
        Spec spec = declaration.read(TopicResource::read);
        Declaration.require(!isReserved(declaration.name()), "the name is reserved");
        return spec;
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

    private static boolean isReserved(String name) {
        return name.startsWith("meridian-") || name.startsWith("__");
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
                    .filter(name -> !isReserved(name))
                    .collect(Collectors.toSet());
        }
    }

    @Override
    public Spec get(ApplyContext context, String name) {
        try (Admin admin = admin(context)) {
            List<List<String>> regions =
                    KafkaOptions.get(admin.describeTopics(List.of(name))
                                    .topicNameValues()
                                    .get(name))
                            .partitions()
                            .stream()
                            .map(partition -> partition.replicas().stream()
                                    .map(broker -> site(broker).region())
                                    .toList())
                            .toList();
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

    private static Site site(Node broker) {
        if (!broker.hasRack()) {
            throw new Failure("Broker " + broker.id() + " is down, so the placement of its topics is unknown.");
        }
        return Rack.parse(broker.id(), broker.rack());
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
                NewTopic topic = new NewTopic(name, assignment(admin, wanted)).configs(wanted.settings);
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
                KafkaOptions.get(admin.createTopics(
                                List.of(new NewTopic(name, assignment(admin, wanted)).configs(wanted.settings)))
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

    /** At the first use of Kafka, waits for the brokers that are still starting. */
    private static SortedMap<Integer, List<Integer>> assignment(Admin admin, Spec spec) {
        VoterPlacement placement = new VoterPlacement(spec.home, Survival.parse(spec.survive));
        List<Node> brokers = new ArrayList<>();
        boolean enough = Poll.until(BROKERS_TIMEOUT, () -> {
            brokers.clear();
            brokers.addAll(KafkaOptions.get(admin.describeCluster().nodes()));
            return placement
                    .lack(brokers.stream().map(TopicResource::site).toList())
                    .isEmpty();
        });
        if (!enough) {
            throw new Failure("Too few brokers are running for its placement.");
        }
        brokers.removeIf(broker -> placement.survival() != Survival.REGION
                && !site(broker).region().equals(spec.home));
        return new TreeMap<>(new HomeAssignment(spec.home, brokers)
                .replicas(spec.partitions, placement.survival() == Survival.NONE ? 1 : VoterPlacement.DOMAINS));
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

package meridian.kafka.admin;

import static meridian.server.Refusal.Code.INVALID;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.api.Change;
import meridian.api.DataFlow;
import meridian.api.Denials;
import meridian.api.Item;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.base.Poll;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.Topics;
import meridian.kafka.HomeAssignment;
import meridian.kafka.InternalTopics;
import meridian.kafka.LocalTopics;
import meridian.kafka.QueueKind;
import meridian.kafka.TopicKind;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.Rack;
import meridian.kafka.placement.ReplicationFactor;
import meridian.server.Refusal;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@link TopicKind} with the node's own Kafka client.
 *
 * @param admin starts Kafka, and waits for it
 * @param usualPartitions the brokers' default
 */
public record TopicResource(Supplier<Admin> admin, int usualPartitions)
        implements Resource<TopicKind.Spec, TopicKind.Status> {
    /** Creating a topic is often the first use of Kafka, when one broker responds while others are still starting. */
    private static final Duration BROKERS_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(3);

    /** Listing the offsets of more partitions would take too long. */
    private static final int OFFSETS_MAX = 5_000;

    /** Returns nothing if the broker does not know the topic. */
    private static <T> Optional<T> ifExists(@Nullable KafkaFuture<T> response) {
        KafkaFuture<T> requested = Objects.requireNonNull(response, "asked for");
        try {
            return Optional.of(LocalTopics.await(requested));
        } catch (Refusal e) {
            if (e.code() == Refusal.Code.NOT_FOUND
                    || (requested.state() == Future.State.FAILED
                            && requested.exceptionNow() instanceof InvalidTopicException)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public TopicKind kind() {
        return TopicKind.KIND;
    }

    /** Lets a user who may only write to a topic see it, as Kafka's own authorizer does. */
    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return Resource.super
                .denial(user, use, name)
                .filter(_ -> use != Use.SEE
                        || Denials.of(user, kind().permission(), Action.WRITE, name)
                                .isPresent());
    }

    @Override
    public Collection<String> names() {
        return LocalTopics.await(admin.get().listTopics().names());
    }

    @Override
    public Optional<TopicKind.Spec> find(String name) {
        return read(List.of(name)).stream().findFirst().map(Topic::spec);
    }

    /** The request may reach another broker than the last one, which learns of a new topic a moment later. */
    @Override
    public TopicKind.Status status(Request request, String name) {
        List<Topic> found = new ArrayList<>();
        Poll.until(METADATA_TIMEOUT, () -> found.addAll(read(List.of(name))));
        return withOffsets(found).stream()
                .findFirst()
                .orElseThrow(() -> Refusal.notFound("topic", name))
                .statusFor(request);
    }

    @Override
    public List<Item<TopicKind.Status>> describe(Request request, List<String> names) {
        return withOffsets(read(names)).stream()
                .map(topic -> kind().item(topic.name, topic.spec(), topic.statusFor(request)))
                .toList();
    }

    /** @param regions of the replicas of each partition; empty for the replica of a broker that was removed */
    private record Topic(String name, TopicKind.Status status, List<List<String>> regions) {
        TopicKind.Spec spec() {
            List<String> homes = regions.stream().map(List::getFirst).distinct().toList();
            Survival worst =
                    Collections.min(regions.stream().map(Topic::survival).toList());
            return new TopicKind.Spec(
                    homes.size() == 1 ? homes.getFirst() : "", worst.word(), regions.size(), true, status.settings());
        }

        TopicKind.Status statusFor(Request request) {
            return request.may("topic", Action.READ, name)
                    ? status
                    : new TopicKind.Status(status.partitions(), Map.of());
        }

        private static Survival survival(List<String> replicas) {
            if (replicas.size() < VoterPlacement.DOMAINS) {
                return Survival.NONE;
            }
            return Set.copyOf(replicas).size() < VoterPlacement.DOMAINS ? Survival.ZONE : Survival.REGION;
        }
    }

    private List<Topic> read(List<String> names) {
        Admin kafka = admin.get();
        var descriptions = kafka.describeTopics(names).topicNameValues();
        var configs = kafka.describeConfigs(
                        names.stream().map(TopicResource::configOf).toList())
                .values();
        Map<Integer, Site> sites = LocalTopics.await(Rack.ofBrokers(kafka));
        return names.stream()
                .flatMap(name -> ifExists(descriptions.get(name))
                        .flatMap(topic ->
                                ifExists(configs.get(configOf(name))).map(config -> topic(topic, config, sites)))
                        .stream())
                .toList();
    }

    /** A partition without a leader, or with a slow one, gets no offsets. */
    private List<Topic> withOffsets(List<Topic> topics) {
        List<TopicPartition> led = topics.stream()
                .flatMap(topic -> topic.status.partitions().stream()
                        .filter(each -> each.leader() != null && each.leader() >= 0)
                        .map(each -> new TopicPartition(topic.name, each.partition())))
                .limit(OFFSETS_MAX)
                .toList();
        Map<TopicPartition, CompletableFuture<Optional<Long>>> begins = offsets(led, OffsetSpec.earliest());
        Map<TopicPartition, CompletableFuture<Optional<Long>>> ends = offsets(led, OffsetSpec.latest());
        return topics.stream()
                .map(topic -> new Topic(
                        topic.name,
                        new TopicKind.Status(
                                topic.status.partitions().stream()
                                        .map(each -> {
                                            TopicPartition partition = new TopicPartition(topic.name, each.partition());
                                            return !begins.containsKey(partition)
                                                    ? each
                                                    : new TopicKind.Partition(
                                                            each.partition(),
                                                            each.leader(),
                                                            each.replicas(),
                                                            each.inSync(),
                                                            begins.get(partition)
                                                                    .join()
                                                                    .orElse(null),
                                                            Objects.requireNonNull(ends.get(partition))
                                                                    .join()
                                                                    .orElse(null));
                                        })
                                        .toList(),
                                topic.status.settings()),
                        topic.regions))
                .toList();
    }

    private Map<TopicPartition, CompletableFuture<Optional<Long>>> offsets(
            List<TopicPartition> partitions, OffsetSpec which) {
        ListOffsetsResult result = admin.get()
                .listOffsets(
                        partitions.stream().collect(Collectors.toMap(each -> each, _ -> which)),
                        new ListOffsetsOptions().timeoutMs((int) METADATA_TIMEOUT.toMillis()));
        return partitions.stream()
                .collect(Collectors.toMap(
                        each -> each,
                        each -> result.partitionResult(each)
                                .toCompletionStage()
                                .thenApply(found -> Optional.of(found.offset()))
                                .exceptionally(_ -> Optional.empty())
                                .toCompletableFuture()));
    }

    private static Topic topic(TopicDescription topic, Config config, Map<Integer, Site> sites) {
        Map<String, String> own = new TreeMap<>();
        config.entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .forEach(entry -> own.put(entry.name(), entry.value()));
        List<TopicKind.Partition> partitions = topic.partitions().stream()
                .map(each -> new TopicKind.Partition(
                        each.partition(),
                        each.leader() == null ? null : each.leader().id(),
                        ids(each.replicas()),
                        ids(each.isr()),
                        null,
                        null))
                .toList();
        List<List<String>> regions = topic.partitions().stream()
                .map(each -> each.replicas().stream()
                        .map(broker -> sites.getOrDefault(broker.id(), Rack.siteOf(broker))
                                .region())
                        .toList())
                .toList();
        return new Topic(topic.name(), new TopicKind.Status(partitions, own), regions);
    }

    private static List<Integer> ids(List<Node> brokers) {
        return brokers.stream().map(Node::id).toList();
    }

    private static ConfigResource configOf(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    @Override
    public TopicKind.Spec complete(TopicKind.Spec wanted, Optional<TopicKind.Spec> current) {
        int partitions = Optional.ofNullable(wanted.partitions())
                .or(() -> current.map(TopicKind.Spec::partitions))
                .orElse(usualPartitions);
        Map<String, String> settings = new HashMap<>(wanted.settings());
        // An existing topic also survives nothing if it has the only broker of a small cluster.
        if (wanted.placement().survival() == Survival.NONE
                && current.stream().allMatch(old -> ReplicationFactor.isSingleReplica(old.settings()))) {
            TopicKind.SINGLE_REPLICA.forEach(settings::putIfAbsent);
        }
        return new TopicKind.Spec(wanted.home(), wanted.survive(), partitions, wanted.fsync(), settings);
    }

    private static int partitions(TopicKind.Spec spec) {
        return Objects.requireNonNull(spec.partitions(), "set by complete");
    }

    @Override
    public void check(Request request, Change<TopicKind.Spec> change) {
        change.current()
                .ifPresent(current -> Refusal.unless(
                        partitions(change.wanted()) >= partitions(current),
                        INVALID,
                        "it has " + current.partitions() + " partitions, and their number cannot decrease"));
        Refusal.unless(
                !change.residency().restricts() || !InternalTopics.contains(change.name()),
                INVALID,
                "an internal topic has no residency of its own");
        Refusal.unless(
                !change.residency().restricts()
                        || !Boolean.parseBoolean(change.wanted().settings().get("remote.storage.enable")),
                INVALID,
                "tiered storage is in no region, so a topic with a residency cannot use it");
        execute(change, true);
    }

    @Override
    public void apply(Request request, Change<TopicKind.Spec> change) {
        execute(change, false);
    }

    private void execute(Change<TopicKind.Spec> change, boolean validateOnly) {
        if (change.current().isEmpty()) {
            create(change, new CreateTopicsOptions().validateOnly(validateOnly));
            return;
        }
        TopicKind.Spec current = change.current().get();
        Map<String, AlterConfigOp> changes = new HashMap<>();
        current.allSettings()
                .forEach((key, value) ->
                        changes.put(key, new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.DELETE)));
        change.wanted()
                .allSettings()
                .forEach((key, value) ->
                        changes.put(key, new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        LocalTopics.await(admin.get()
                .incrementalAlterConfigs(
                        Map.of(configOf(change.name()), changes.values()),
                        new AlterConfigsOptions().validateOnly(validateOnly))
                .all());
        if (!validateOnly) {
            place(change.name(), current, change.wanted(), change.residency());
        }
    }

    /** Without a placement of the user's, Kafka spreads the leaders and the replicas. */
    private void create(Change<TopicKind.Spec> change, CreateTopicsOptions options) {
        TopicKind.Spec spec = change.wanted();
        Map<String, String> settings = spec.allSettings();

        NewTopic topic = change.placed()
                ? new NewTopic(
                        change.name(),
                        HomeAssignment.assign(
                                admin.get(), spec.placement().within(change.residency()), partitions(spec)))
                : new NewTopic(change.name(), Optional.of(partitions(spec)), Optional.empty());
        List<KafkaFuture<Void>> attempts = new ArrayList<>();
        Poll.until(BROKERS_TIMEOUT, () -> {
            attempts.clear();
            attempts.add(admin.get()
                    .createTopics(List.of(topic.configs(settings)), options.timeoutMs((int) BROKERS_TIMEOUT.toMillis()))
                    .all());
            return attempts.getFirst()
                    .toCompletionStage()
                    .handle((_, error) -> !lacksBrokers(error))
                    .toCompletableFuture()
                    .join();
        });
        LocalTopics.await(attempts.getFirst());
    }

    private static boolean lacksBrokers(@Nullable Throwable error) {
        return error != null && (error instanceof InvalidReplicationFactorException || lacksBrokers(error.getCause()));
    }

    /** Adds partitions where the others are, or moves all to another home. */
    private void place(String name, TopicKind.Spec current, TopicKind.Spec wanted, Residency residency) {
        Admin kafka = admin.get();
        int before = partitions(current);
        int total = partitions(wanted);
        boolean moves = !wanted.home().isEmpty() && !wanted.placement().equals(current.placement());
        if (total == before && !moves) {
            return;
        }
        Optional<SortedMap<Integer, List<Integer>>> replicas = moves
                ? Optional.of(HomeAssignment.assign(kafka, wanted.placement().within(residency), total))
                : read(List.of(name)).stream()
                        .findFirst()
                        .flatMap(topic -> HomeAssignment.like(topic.regions, HomeAssignment.brokers(kafka, residency))
                                .map(home -> home.replicas(
                                        total, topic.regions.getFirst().size())));
        if (total > before) {
            NewPartitions added = replicas.map(all -> NewPartitions.increaseTo(
                            total, List.copyOf(all.tailMap(before).values())))
                    .orElseGet(() -> HomeAssignment.growth(kafka, residency, before, total, BrokerMap.REPLICAS_MAX));
            LocalTopics.await(kafka.createPartitions(Map.of(name, added)).all());
        }
        if (moves) {
            Map<TopicPartition, Optional<NewPartitionReassignment>> all = new HashMap<>();
            replicas.orElseThrow()
                    .forEach((partition, brokers) -> all.put(
                            new TopicPartition(name, partition), Optional.of(new NewPartitionReassignment(brokers))));
            LocalTopics.await(kafka.alterPartitionReassignments(all).all());
        }
    }

    @Override
    public void delete(Request request, String name) {
        LocalTopics.await(admin.get().deleteTopics(List.of(name)).all());
    }

    /** A topic that is part of a queue has the same messages as the queue's other topics. */
    @Override
    public Stream<DataFlow> flows(String name, TopicKind.Spec spec, ResidencyTable table) {
        return QueueKind.topics(name).stream()
                .skip(1)
                .filter(other ->
                        table.of(Topics.id(name)).restricts() && find(other).isPresent())
                .map(other -> new DataFlow(QueueKind.KIND.id(name), Topics.id(name), Topics.id(other)));
    }
}

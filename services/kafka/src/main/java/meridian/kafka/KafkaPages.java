package meridian.kafka;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.component.AdminAuth;
import meridian.component.HttpException;
import meridian.component.Topics;
import meridian.server.AdminHandler;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.store.Reply;
import meridian.store.Store;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Console endpoints for the topics that the user may see. A request does not start Kafka. */
final class KafkaPages implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final int TOPICS_MAX = 1_000;

    /** Listing the offsets of more partitions would take too long. */
    private static final int PARTITIONS_MAX = 5_000;

    private final Store store;
    private final AdminAuth guard;
    private final Supplier<Optional<Map<String, Object>>> connection;
    private final MessagesPage messages;
    private @Nullable Admin admin;

    /** @param connection the node's client settings for its broker; empty while none runs */
    KafkaPages(Store store, AdminAuth guard, Supplier<Optional<Map<String, Object>>> connection, Topics topics) {
        this.messages = new MessagesPage(topics);
        this.store = store;
        this.guard = guard;
        this.connection = connection;
    }

    Map<String, AdminHandler> all() {
        return Map.of(
                "GET /topics",
                guard.forUsers((_, caller) -> topics(caller)),
                "GET /topic",
                guard.forUsers(this::topic),
                "GET /messages",
                guard.forUsers(this::browse));
    }

    /** The first request connects, and later ones reuse the connection. */
    private synchronized Admin admin() {
        Map<String, Object> settings = connection
                .get()
                .orElseThrow(() -> new HttpException(AdminResponse.NOT_FOUND, "Kafka is not in use on this node."));
        if (admin == null) {
            admin = Admin.create(settings);
        }
        return admin;
    }

    private static <T> T get(@Nullable KafkaFuture<T> requested) {
        try {
            return Objects.requireNonNull(requested, "asked for").get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            boolean isUnknown = e.getCause() instanceof UnknownTopicOrPartitionException;
            throw new HttpException(
                    isUnknown ? AdminResponse.NOT_FOUND : AdminResponse.UNAVAILABLE,
                    "Kafka error: "
                            + Optional.<Throwable>ofNullable(e.getCause())
                                    .orElse(e)
                                    .getMessage());
        } catch (TimeoutException _) {
            throw new HttpException(AdminResponse.UNAVAILABLE, "The request to Kafka timed out.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HttpException(AdminResponse.UNAVAILABLE, "The node is stopping.");
        }
    }

    private boolean mayRead(Caller caller, String kind, String name) {
        return store.as(caller)
                        .accounts()
                        .mayUse(kind, Permission.Action.READ, Bytes.utf8(name))
                        .join()
                instanceof Reply.Done<?>;
    }

    private void requireRead(Caller caller, String kind, String name) {
        HttpException.unless(store.as(caller).accounts().mayUse(kind, Permission.Action.READ, Bytes.utf8(name)));
    }

    private static String name(AdminRequest question) {
        return question.parameter("name")
                .filter(name -> !name.isEmpty())
                .orElseThrow(() -> new HttpException(AdminResponse.BAD_REQUEST, "A name is required."));
    }

    private AdminResponse topics(Caller caller) {
        Admin kafka = admin();
        List<String> names = get(kafka.listTopics(new ListTopicsOptions().listInternal(true))
                        .names())
                .stream()
                .sorted()
                .filter(name -> mayRead(caller, "topic", name))
                .limit(TOPICS_MAX)
                .toList();
        Collection<TopicDescription> topics =
                get(kafka.describeTopics(names).allTopicNames()).values();
        Map<String, Long> messages = messages(kafka, topics);
        ObjectNode page = Json.object();
        ArrayNode rows = page.putArray("topics");
        topics.stream().sorted(Comparator.comparing(TopicDescription::name)).forEach(topic -> {
            ObjectNode row = rows.addObject()
                    .put("name", topic.name())
                    .put("partitions", topic.partitions().size())
                    .put("replicas", topic.partitions().getFirst().replicas().size())
                    .put("underReplicated", underReplicated(topic))
                    .put("internal", topic.isInternal());
            Optional.ofNullable(messages.get(topic.name())).ifPresent(count -> row.put("messages", count));
        });
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static long underReplicated(TopicDescription topic) {
        return topic.partitions().stream()
                .filter(each -> each.isr().size() < each.replicas().size())
                .count();
    }

    /** Message count per topic. Leaderless partitions would delay the whole request. */
    private static Map<String, Long> messages(Admin kafka, Collection<TopicDescription> topics) {
        List<TopicPartition> partitions = topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(KafkaPages::isLed)
                        .map(each -> new TopicPartition(topic.name(), each.partition())))
                .toList();
        if (partitions.size() > PARTITIONS_MAX) {
            return Map.of();
        }
        Map<TopicPartition, Long> begins = offsets(kafka, partitions, OffsetSpec.earliest());
        Map<String, Long> messages = new HashMap<>();
        offsets(kafka, partitions, OffsetSpec.latest())
                .forEach((partition, end) ->
                        messages.merge(partition.topic(), end - begins.getOrDefault(partition, end), Long::sum));
        return messages;
    }

    private static boolean isLed(TopicPartitionInfo partition) {
        return partition.leader() != null && !partition.leader().isEmpty();
    }

    private static Map<TopicPartition, Long> offsets(
            Admin kafka, Collection<TopicPartition> partitions, OffsetSpec which) {
        return get(kafka.listOffsets(partitions.stream().collect(Collectors.toMap(each -> each, _ -> which)))
                        .all())
                .entrySet()
                .stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().offset()));
    }

    private AdminResponse topic(AdminRequest question, Caller caller) {
        String name = name(question);
        requireRead(caller, "topic", name);
        Admin kafka = admin();
        TopicDescription topic =
                get(kafka.describeTopics(List.of(name)).topicNameValues().get(name));
        List<TopicPartition> led = topic.partitions().stream()
                .filter(KafkaPages::isLed)
                .map(each -> new TopicPartition(name, each.partition()))
                .toList();
        Map<TopicPartition, Long> begins = offsets(kafka, led, OffsetSpec.earliest());
        Map<TopicPartition, Long> ends = offsets(kafka, led, OffsetSpec.latest());
        ObjectNode page = Json.object().put("name", name);
        ArrayNode partitions = page.putArray("partitions");
        for (TopicPartitionInfo each : topic.partitions()) {
            ObjectNode row = partitions.addObject().put("partition", each.partition());
            if (isLed(each)) {
                TopicPartition partition = new TopicPartition(name, each.partition());
                row.put("leader", each.leader().id())
                        .put("begin", begins.get(partition))
                        .put("end", ends.get(partition));
            }
            ArrayNode replicas = row.putArray("replicas");
            each.replicas().forEach(node -> replicas.add(node.id()));
            ArrayNode inSync = row.putArray("inSync");
            each.isr().forEach(node -> inSync.add(node.id()));
        }
        ArrayNode settings = page.putArray("settings");
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
        get(kafka.describeConfigs(List.of(resource)).values().get(resource)).entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .sorted(Comparator.comparing(ConfigEntry::name))
                .forEach(entry -> settings.addObject().put("key", entry.name()).put("value", entry.value()));
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private AdminResponse browse(AdminRequest question, Caller caller) {
        requireRead(caller, "topic", name(question));
        // It fails unless Kafka runs already.
        admin();
        return messages.respond(name(question), question);
    }

    @Override
    public synchronized void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
    }
}

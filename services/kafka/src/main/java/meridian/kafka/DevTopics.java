package meridian.kafka;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.base.Poll;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicExistsException;

/** Creates and empties the topics of {@code meridian dev}. */
record DevTopics(Supplier<Admin> client) {
    /** This offset stands for the end of a partition. */
    private static final long END = -1;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Pattern TOPIC = Pattern.compile("([^:]+)(?::(\\d{1,4}))?");

    /** @param topics each as {@code NAME} or {@code NAME:PARTITIONS}; existing ones are left unchanged */
    void create(List<String> topics) {
        List<NewTopic> wanted = topics.stream().distinct().map(DevTopics::parse).toList();
        client.get().createTopics(wanted).values().forEach((name, created) -> {
            Throwable error = created.toCompletionStage()
                    .handle((_, failure) -> failure instanceof CompletionException ? failure.getCause() : failure)
                    .toCompletableFuture()
                    .join();
            if (error != null && !(error instanceof TopicExistsException)) {
                throw new Refusal(REFUSED, "Failed to create topic \"" + name + "\": " + error.getMessage());
            }
        });
    }

    /** Deletes all messages. The topics are kept, so that producers and consumers go on. */
    void empty() throws InterruptedException {
        Admin admin = client.get();
        try {
            Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
            admin.describeTopics(admin.listTopics().names().get())
                    .allTopicNames()
                    .get()
                    .forEach((name, topic) -> topic.partitions()
                            .forEach(each -> all.put(
                                    new TopicPartition(name, each.partition()), RecordsToDelete.beforeOffset(END))));
            List<ConfigResource> compacted = new ArrayList<>();
            admin.describeConfigs(all.keySet().stream()
                            .map(each -> new ConfigResource(ConfigResource.Type.TOPIC, each.topic()))
                            .distinct()
                            .toList())
                    .all()
                    .get()
                    .forEach((topic, config) -> {
                        if (!config.get(TopicConfig.CLEANUP_POLICY_CONFIG)
                                .value()
                                .contains(TopicConfig.CLEANUP_POLICY_DELETE)) {
                            compacted.add(topic);
                        }
                    });
            // Kafka deletes no records of a topic that is only compacted. The broker applies a new policy a moment
            // after it responds.
            changePolicy(admin, compacted, AlterConfigOp.OpType.APPEND);
            try {
                Refusal.unless(
                        Poll.until(
                                TIMEOUT,
                                () -> admin.deleteRecords(all)
                                        .all()
                                        .toCompletionStage()
                                        .handle((_, error) -> error == null)
                                        .toCompletableFuture()
                                        .join()),
                        REFUSED,
                        "Failed to empty the topics.");
            } finally {
                changePolicy(admin, compacted, AlterConfigOp.OpType.SUBTRACT);
            }
        } catch (ExecutionException e) {
            throw new Refusal(REFUSED, "Failed to empty the topics: " + Tasks.messageOf(e), e);
        }
    }

    private static void changePolicy(Admin admin, List<ConfigResource> topics, AlterConfigOp.OpType change)
            throws ExecutionException, InterruptedException {
        AlterConfigOp operation = new AlterConfigOp(
                new ConfigEntry(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE), change);
        admin.incrementalAlterConfigs(topics.stream().collect(Collectors.toMap(each -> each, _ -> List.of(operation))))
                .all()
                .get();
    }

    private static NewTopic parse(String text) {
        Matcher parts = TOPIC.matcher(text);
        if (!parts.matches()) {
            throw new Refusal(INVALID, "--topic " + text + " is not NAME or NAME:PARTITIONS.");
        }
        return new NewTopic(
                parts.group(1), Optional.ofNullable(parts.group(2)).map(Integer::valueOf), Optional.empty());
    }
}

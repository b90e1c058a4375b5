package meridian.kafka;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.server.Refusal;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * Creates the topics of {@code meridian dev} over the inter-broker port, whose address is valid on this machine
 * whatever host is advertised.
 *
 * @param client settings for a superuser client of the running broker
 */
record TopicCreator(Supplier<Map<String, Object>> client) {
    private static final Pattern TOPIC = Pattern.compile("([^:]+)(?::(\\d{1,4}))?");

    /** @param topics each as {@code NAME} or {@code NAME:PARTITIONS}; existing ones are left unchanged */
    void create(List<String> topics) {
        List<NewTopic> wanted =
                topics.stream().distinct().map(TopicCreator::parse).toList();
        try (AdminLease lease = new AdminLease(Admin.create(client.get()))) {
            lease.admin().createTopics(wanted).values().forEach((name, created) -> {
                Throwable error = created.toCompletionStage()
                        .handle((_, failure) -> failure instanceof CompletionException ? failure.getCause() : failure)
                        .toCompletableFuture()
                        .join();
                if (error != null && !(error instanceof TopicExistsException)) {
                    throw new Refusal("Failed to create topic \"" + name + "\": " + error.getMessage());
                }
            });
        }
    }

    private static NewTopic parse(String text) {
        Matcher parts = TOPIC.matcher(text);
        if (!parts.matches()) {
            throw new Refusal("--topic " + text + " is not NAME or NAME:PARTITIONS.");
        }
        return new NewTopic(
                parts.group(1), Optional.ofNullable(parts.group(2)).map(Integer::valueOf), Optional.empty());
    }
}

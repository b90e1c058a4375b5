package meridian.kafka.broker;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.base.Ticker;
import meridian.kafka.security.RoleAuthorizer;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics that producers and consumers have recently requested, and that do not exist. Such clients expect them to be created
 * automatically, and wait without an error.
 */
final class MissingTopics {
    private static final Logger LOG = LoggerFactory.getLogger(MissingTopics.class);
    private static final int TOPICS_MAX = 20;
    private static final Duration RECENT = Duration.ofMinutes(5);

    private final Ticker ticker;
    private final Predicate<String> exists;
    private final Map<String, Long> requestedNanos = new ConcurrentSkipListMap<>();

    MissingTopics(Ticker ticker, Predicate<String> exists) {
        this.ticker = ticker;
        this.exists = exists;
    }

    /** A client that could not use the topic anyway is ignored. */
    void requested(@Nullable String topic, Authorizer user) {
        if (topic != null
                && Topic.isValid(topic)
                && !exists.test(topic)
                && (requestedNanos.size() < TOPICS_MAX || requestedNanos.containsKey(topic))
                && Stream.of(Action.READ, Action.WRITE)
                        .anyMatch(action -> user.use(RoleAuthorizer.TOPIC, action, Bytes.utf8(topic))
                                .isEmpty())
                && requestedNanos.put(topic, ticker.nanos()) == null) {
            LOG.warn("A client has requested the topic {}, which does not exist", topic);
        }
    }

    List<String> recent() {
        requestedNanos
                .entrySet()
                .removeIf(each -> exists.test(each.getKey())
                        || ticker.since(each.getValue()).compareTo(RECENT) > 0);
        return List.copyOf(requestedNanos.keySet());
    }
}

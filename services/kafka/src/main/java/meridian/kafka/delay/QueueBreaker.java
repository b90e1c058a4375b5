package meridian.kafka.delay;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import meridian.base.Clock;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A circuit breaker for each queue, so that one whose messages cannot be delivered holds up no other. Its messages wait until
 * somebody has mended it. Queues are named by their topics of delayed messages.
 */
final class QueueBreaker {
    private static final Logger LOG = LoggerFactory.getLogger(QueueBreaker.class);
    private static final Duration CHECKED = Duration.ofSeconds(5);
    private static final Duration BROKEN = Duration.ofMinutes(1);

    private final Clock clock;
    private final Map<String, Verdict> verdicts = new HashMap<>();
    private final Set<String> suspects = new HashSet<>();

    private record Verdict(boolean delivers, long until) {}

    QueueBreaker(Clock clock) {
        this.clock = clock;
    }

    /** @param complete has a queue all its topics? Asked now and then */
    void check(Set<String> queues, Predicate<String> complete) {
        long now = clock.unixMillis();
        verdicts.values().removeIf(verdict -> verdict.until <= now);
        queues.forEach(queue ->
                verdicts.computeIfAbsent(queue, _ -> new Verdict(complete.test(queue), now + CHECKED.toMillis())));
    }

    boolean delivers(String queue) {
        Verdict verdict = verdicts.get(queue);
        return verdict != null && verdict.delivers;
    }

    /** Queues with the same answer may share a transaction. */
    String transactionOf(String queue) {
        return suspects.contains(queue) ? queue : "";
    }

    void succeeded(Set<String> queues) {
        suspects.removeAll(queues);
    }

    /** Kafka fails all messages of a transaction for one, so it takes one of a single queue to know whose fault it was. */
    void failed(Set<String> queues, KafkaException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InvalidRecordException || cause instanceof RecordTooLargeException) {
                suspects.addAll(queues);
                if (queues.size() == 1) {
                    String queue = queues.iterator().next();
                    verdicts.put(queue, new Verdict(false, clock.unixMillis() + BROKEN.toMillis()));
                    LOG.warn("the messages of {} wait, since their target refuses one: {}", queue, cause.getMessage());
                }
                return;
            }
        }
    }
}

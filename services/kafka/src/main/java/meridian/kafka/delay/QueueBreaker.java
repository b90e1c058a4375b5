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
 * Per-queue circuit breaker, so that an undeliverable queue blocks no other. Its messages wait until it is fixed.
 * Queues are identified by their delayed topics.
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

    /** @param complete whether all topics of a queue exist; checked periodically */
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

    /** Queues with the same result may share a transaction. */
    String transactionOf(String queue) {
        return suspects.contains(queue) ? queue : "";
    }

    void succeeded(Set<String> queues) {
        suspects.removeAll(queues);
    }

    /** One bad message fails a whole transaction, so only a single-queue transaction identifies the faulty queue. */
    void failed(Set<String> queues, KafkaException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InvalidRecordException || cause instanceof RecordTooLargeException) {
                suspects.addAll(queues);
                if (queues.size() == 1) {
                    String queue = queues.iterator().next();
                    verdicts.put(queue, new Verdict(false, clock.unixMillis() + BROKEN.toMillis()));
                    LOG.warn(
                            "Delivery from {} is paused because its target refused a message: {}",
                            queue,
                            cause.getMessage());
                }
                return;
            }
        }
    }
}

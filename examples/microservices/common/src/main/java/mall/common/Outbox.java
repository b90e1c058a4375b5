package mall.common;

import java.time.Duration;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.event.TransactionalEventListener;

/**
 * Sends an event to Kafka at least once if its transaction commits, and otherwise never. Spring Modulith stores each published
 * event in that transaction, and deletes it when {@link #send} has returned.
 */
@Component
class Outbox {
    private static final Duration OVERDUE = Duration.ofSeconds(15);

    private final KafkaTemplate<String, OrderEvent> kafka;
    private final IncompleteEventPublications unsent;
    private final RLock lock;

    Outbox(
            KafkaTemplate<String, OrderEvent> kafka,
            IncompleteEventPublications unsent,
            RedissonClient redisson,
            @Value("${spring.application.name}") String service) {
        this.kafka = kafka;
        this.unsent = unsent;
        this.lock = redisson.getLock("outbox:" + service);
    }

    @Async
    @TransactionalEventListener
    void send(OrderEvent event) {
        kafka.send(OrderEvent.TOPIC, event.order().toString(), event).join();
    }

    /**
     * Sends the events that a crash or an outage has left behind. With the lock, one instance at a time reads them. It only
     * saves work: consumers must cope with a repeated event anyway.
     */
    @Scheduled(initialDelayString = "10s", fixedDelayString = "10s")
    void sendOverdue() {
        if (!lock.tryLock()) {
            return;
        }
        try {
            unsent.resubmitIncompletePublicationsOlderThan(OVERDUE);
        } finally {
            lock.unlock();
        }
    }
}

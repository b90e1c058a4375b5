package mall.stock;

import mall.common.Inbox;
import mall.common.OrderEvent;
import mall.common.OrderEvent.Step;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Reserves the items of a new order, and releases them if its payment is declined. */
@Service
class Reservations {
    private final JdbcClient sql;
    private final Inbox inbox;
    private final ApplicationEventPublisher outbox;

    Reservations(JdbcClient sql, Inbox inbox, ApplicationEventPublisher outbox) {
        this.sql = sql;
        this.inbox = inbox;
        this.outbox = outbox;
    }

    @KafkaListener(topics = OrderEvent.TOPIC)
    @Transactional
    void on(OrderEvent event) {
        if (event.step() == Step.PLACED && inbox.isNew(event)) {
            outbox.publishEvent(event.then(reserve(event) ? Step.RESERVED : Step.SOLD_OUT));
        } else if (event.step() == Step.DECLINED && inbox.isNew(event)) {
            release(event);
            outbox.publishEvent(event.then(Step.RELEASED));
        }
    }

    private boolean reserve(OrderEvent event) {
        int updated = sql.sql("UPDATE items SET available = available - :quantity WHERE name = :item AND available >= :quantity")
                .paramSource(event)
                .update();
        return updated == 1;
    }

    /** The compensation: the reservation has long been committed, so another transaction undoes it. */
    private void release(OrderEvent event) {
        sql.sql("UPDATE items SET available = available + :quantity WHERE name = :item")
                .paramSource(event)
                .update();
    }
}

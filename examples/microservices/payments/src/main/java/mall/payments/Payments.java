package mall.payments;

import mall.common.Inbox;
import mall.common.OrderEvent;
import mall.common.OrderEvent.Step;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Charges the customer once the items are reserved. */
@RestController
class Payments {
    private final JdbcClient sql;
    private final Inbox inbox;
    private final ApplicationEventPublisher outbox;
    private final Limit limit;

    Payments(JdbcClient sql, Inbox inbox, ApplicationEventPublisher outbox, Limit limit) {
        this.sql = sql;
        this.inbox = inbox;
        this.outbox = outbox;
        this.limit = limit;
    }

    @GetMapping("/accounts/{customer}/exists")
    boolean hasAccount(@PathVariable String customer) {
        return sql.sql("SELECT EXISTS (SELECT FROM accounts WHERE customer = ?)")
                .param(customer)
                .query(Boolean.class)
                .single();
    }

    @KafkaListener(topics = OrderEvent.TOPIC)
    @Transactional
    void on(OrderEvent event) {
        if (event.step() == Step.RESERVED && inbox.isNew(event)) {
            boolean isPaid = limit.allows(event.cents()) && charge(event);
            outbox.publishEvent(event.then(isPaid ? Step.PAID : Step.DECLINED));
        }
    }

    private boolean charge(OrderEvent event) {
        int updated = sql.sql("UPDATE accounts SET cents = cents - :cents WHERE customer = :customer AND cents >= :cents")
                .paramSource(event)
                .update();
        return updated == 1;
    }
}

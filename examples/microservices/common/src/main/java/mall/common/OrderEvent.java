package mall.common;

import java.util.Objects;
import java.util.UUID;

/** A step in the saga of an order. Each service reads all events, and responds to some with the next step. */
public record OrderEvent(UUID order, Step step, String customer, String item, int quantity, long cents) {
    public static final String TOPIC = "order-events";

    public enum Step {
        PLACED,
        RESERVED,
        SOLD_OUT,
        PAID,
        DECLINED,
        RELEASED
    }

    /** A message that is no event is logged and skipped. It would otherwise be retried, and block its partition. */
    public OrderEvent {
        Objects.requireNonNull(order);
        Objects.requireNonNull(step);
    }

    public OrderEvent then(Step next) {
        return new OrderEvent(order, next, customer, item, quantity, cents);
    }
}

package mall.orders;

import static org.springframework.http.HttpStatus.CONFLICT;
import static org.springframework.http.HttpStatus.UNPROCESSABLE_CONTENT;

import jakarta.validation.Valid;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import java.util.UUID;
import mall.common.OrderEvent;
import mall.common.OrderEvent.Step;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Starts the saga of an order, and records how it has ended. */
@RestController
class Orders {
    private static final Logger LOG = LoggerFactory.getLogger(Orders.class);
    private static final String NAME = "[\\p{L}\\p{N} -]{1,64}";

    record Purchase(@NotNull @Pattern(regexp = NAME) String customer, @NotNull @Pattern(regexp = NAME) String item, @Positive int quantity) {}

    record Order(UUID id, String customer, String item, int quantity, long cents, State state) {}

    enum State {
        PENDING,
        COMPLETED,
        SOLD_OUT,
        CANCELLED
    }

    private final JdbcClient sql;
    private final TransactionTemplate transaction;
    private final ApplicationEventPublisher outbox;
    private final Accounts accounts;
    private final Prices prices;

    Orders(JdbcClient sql, TransactionTemplate transaction, ApplicationEventPublisher outbox, Accounts accounts, Prices prices) {
        this.sql = sql;
        this.transaction = transaction;
        this.outbox = outbox;
        this.accounts = accounts;
        this.prices = prices;
    }

    /** The client chooses the id, so it can repeat a request whose response was lost. */
    @PutMapping("/orders/{id}")
    Order place(@PathVariable UUID id, @Valid @RequestBody Purchase purchase) {
        Long price = prices.of(purchase.item());
        if (price == null) {
            throw new ResponseStatusException(UNPROCESSABLE_CONTENT, "There is no such item.");
        }
        if (!accounts.mayOrder(purchase.customer())) {
            throw new ResponseStatusException(UNPROCESSABLE_CONTENT, "There is no such customer.");
        }
        long cents = price * purchase.quantity();
        OrderEvent placed = new OrderEvent(id, Step.PLACED, purchase.customer(), purchase.item(), purchase.quantity(), cents);
        transaction.executeWithoutResult(_ -> {
            int inserted = sql.sql("INSERT INTO orders VALUES (:order, :customer, :item, :quantity, :cents) ON CONFLICT DO NOTHING")
                    .paramSource(placed)
                    .update();
            if (inserted == 1) {
                outbox.publishEvent(placed);
            }
        });
        Order order = show(id).getBody();
        if (!purchase.equals(new Purchase(order.customer(), order.item(), order.quantity()))) {
            throw new ResponseStatusException(CONFLICT, "Another order has this id.");
        }
        return order;
    }

    @GetMapping("/orders/{id}")
    ResponseEntity<Order> show(@PathVariable UUID id) {
        return ResponseEntity.of(sql.sql("SELECT * FROM orders WHERE id = ?").param(id).query(Order.class).optional());
    }

    /** It needs no inbox, since setting a state twice does no harm. */
    @KafkaListener(topics = OrderEvent.TOPIC)
    void on(OrderEvent event) {
        switch (event.step()) {
            case PAID -> end(event, State.COMPLETED);
            case SOLD_OUT -> end(event, State.SOLD_OUT);
            case RELEASED -> end(event, State.CANCELLED);
            case PLACED, RESERVED, DECLINED -> {}
        }
    }

    private void end(OrderEvent event, State state) {
        sql.sql("UPDATE orders SET state = ? WHERE id = ?").params(state.name(), event.order()).update();
        LOG.info("The order of {} by {} is {}", event.item(), event.customer(), state);
    }
}

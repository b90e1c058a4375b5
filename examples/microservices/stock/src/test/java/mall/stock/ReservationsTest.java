package mall.stock;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import mall.common.OrderEvent;
import mall.common.OrderEvent.Step;
import meridian.junit.MeridianTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest
@MeridianTest
class ReservationsTest {
    private static final BlockingQueue<OrderEvent> RESPONSES = new LinkedBlockingQueue<>();

    @Autowired
    KafkaTemplate<String, OrderEvent> kafka;

    @Autowired
    JdbcClient sql;

    @TestConfiguration
    static class Listener {
        @KafkaListener(topics = OrderEvent.TOPIC, groupId = "test")
        void on(OrderEvent event) {
            if (event.step() != Step.PLACED && event.step() != Step.DECLINED) {
                RESPONSES.add(event);
            }
        }
    }

    @Test
    void a_repeated_order_is_reserved_once_and_released_when_its_payment_is_declined() throws InterruptedException {
        OrderEvent placed = new OrderEvent(UUID.randomUUID(), Step.PLACED, "ann", "tea", 3, 1500);
        int before = available("tea");

        kafka.send(OrderEvent.TOPIC, "key", placed);
        assertThat(RESPONSES.poll(1, MINUTES)).isEqualTo(placed.then(Step.RESERVED));
        assertThat(available("tea")).isEqualTo(before - 3);

        kafka.send(OrderEvent.TOPIC, "key", placed);
        kafka.send(OrderEvent.TOPIC, "key", placed.then(Step.DECLINED));
        assertThat(RESPONSES.poll(1, MINUTES)).isEqualTo(placed.then(Step.RELEASED));
        assertThat(available("tea")).isEqualTo(before);
    }

    @Test
    void an_order_beyond_the_stock_reserves_nothing() throws InterruptedException {
        OrderEvent placed = new OrderEvent(UUID.randomUUID(), Step.PLACED, "ann", "ticket", 5, 10_000);

        kafka.send(OrderEvent.TOPIC, "key", placed);

        assertThat(RESPONSES.poll(1, MINUTES)).isEqualTo(placed.then(Step.SOLD_OUT));
        assertThat(available("ticket")).isEqualTo(4);
    }

    private int available(String item) {
        return sql.sql("SELECT available FROM items WHERE name = ?").param(item).query(Integer.class).single();
    }
}

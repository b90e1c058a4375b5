package mall.orders;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import mall.common.Catalog;
import mall.common.OrderEvent;
import mall.common.OrderEvent.Step;
import meridian.junit.MeridianTest;
import org.apache.dubbo.config.annotation.DubboService;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The payment service is not running. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT, properties = "dubbo.protocol.port=-1")
@MeridianTest
class OrdersTest {
    private static final List<String> LOOKUPS = new CopyOnWriteArrayList<>();

    @Autowired
    Orders orders;

    @Autowired
    CircuitBreakerRegistry breakers;

    @DubboService
    public static class FixedPrices implements Catalog {
        @Override
        public Long priceOf(String item) {
            LOOKUPS.add(item);
            return 500L;
        }
    }

    /** Plays the other services, for which every order succeeds. */
    @TestConfiguration
    static class Others {
        @Autowired
        KafkaTemplate<String, OrderEvent> kafka;

        @KafkaListener(topics = OrderEvent.TOPIC, groupId = "test")
        void on(OrderEvent event) {
            if (event.step() == Step.PLACED) {
                kafka.send(OrderEvent.TOPIC, event.then(Step.PAID));
            }
        }
    }

    @Test
    void an_order_is_completed_when_it_has_been_paid() {
        Orders.Order placed = place("tea");

        assertThat(placed.cents()).isEqualTo(1000);
        await().atMost(1, MINUTES).until(() -> orders.show(placed.id()).getBody().state() == Orders.State.COMPLETED);
    }

    @Test
    void a_request_can_be_repeated_but_its_id_cannot_be_reused() {
        UUID id = place("tea").id();

        assertThat(orders.place(id, new Orders.Purchase("ann", "tea", 2)).id()).isEqualTo(id);
        assertThatThrownBy(() -> orders.place(id, new Orders.Purchase("ann", "tea", 3))).hasMessageContaining("409");
    }

    @Test
    void a_price_is_cached() {
        await().atMost(1, MINUTES).untilAsserted(() -> {
            LOOKUPS.clear();
            place("茶壶");
            assertThat(LOOKUPS).isEmpty();
        });
    }

    @Test
    void the_circuit_breaker_opens_and_orders_are_still_accepted() {
        for (int i = 0; i < 10; i++) {
            assertThat(place("tea")).isNotNull();
        }

        assertThat(breakers.circuitBreaker("payments").getState()).isEqualTo(CircuitBreaker.State.OPEN);
    }

    private Orders.Order place(String item) {
        return orders.place(UUID.randomUUID(), new Orders.Purchase("ann", item, 2));
    }
}

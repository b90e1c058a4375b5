package mall.payments;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.UUID;
import mall.common.OrderEvent;
import mall.common.OrderEvent.Step;
import meridian.junit.MeridianNode;
import meridian.junit.MeridianTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.web.client.RestClient;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@MeridianTest
class PaymentsTest {
    @Autowired
    KafkaTemplate<String, OrderEvent> kafka;

    @Autowired
    JdbcClient sql;

    @Autowired
    Limit limit;

    @Test
    void a_customer_pays_once_for_a_repeated_event_and_never_more_than_the_account_has() {
        OrderEvent repeated = reserved(3000);

        kafka.send(OrderEvent.TOPIC, "key", repeated);
        kafka.send(OrderEvent.TOPIC, "key", repeated);
        kafka.send(OrderEvent.TOPIC, "key", reserved(8000));
        kafka.send(OrderEvent.TOPIC, "key", reserved(1));

        await().atMost(1, MINUTES).untilAsserted(() -> assertThat(balanceOfTom()).isEqualTo(10_000 - 3000 - 1));
    }

    @Test
    void the_limit_follows_its_key_in_consul(MeridianNode node) {
        assertThat(limit.allows(200_000)).isFalse();

        RestClient.create(node.variables().get("CONSUL_HTTP_ADDR"))
                .put()
                .uri("/v1/kv/config/mall-payments/payments.max-cents")
                .body("200000")
                .retrieve()
                .toBodilessEntity();

        await().atMost(2, MINUTES).until(() -> limit.allows(200_000));
    }

    private static OrderEvent reserved(long cents) {
        return new OrderEvent(UUID.randomUUID(), Step.RESERVED, "tom", "tea", 1, cents);
    }

    private long balanceOfTom() {
        return sql.sql("SELECT cents FROM accounts WHERE customer = 'tom'").query(Long.class).single();
    }
}

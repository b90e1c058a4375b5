package orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import meridian.junit.MeridianTest;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@MeridianTest(options = {"--bucket", "receipts"}, reset = true)
class OrdersTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Autowired
    Orders orders;

    @RepeatedTest(3)
    void an_order_is_counted_and_gets_an_invoice() throws Exception {
        assertThat(orders.count()).isZero();
        assertThat(orders.invoice("tea")).isEmpty();

        orders.order("tea");

        await().atMost(TIMEOUT).until(() -> orders.count() == 1 && orders.invoice("tea").equals("1 tea"));
    }

    @Test
    void it_finds_itself_in_the_registry() {
        await().atMost(TIMEOUT).until(() -> orders.greet().equals("hello from 1"));
    }
}

package orders;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.junit.MeridianTest;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.web.client.RestClient;

/** Spring gives it the context of {@link OrdersTest}, so both need the same node. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@MeridianTest(options = {"--bucket", "receipts"})
class HealthTest {
    @Test
    void all_its_connections_are_healthy(@LocalServerPort int port) {
        assertThat(RestClient.create().get().uri("http://127.0.0.1:" + port + "/actuator/health").retrieve().body(String.class))
                .contains("\"UP\"");
    }
}

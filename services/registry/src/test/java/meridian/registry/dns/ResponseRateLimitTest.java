package meridian.registry.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;

class ResponseRateLimitTest {
    @Test
    void networks_that_take_turns_each_get_truncated_responses() {
        ResponseRateLimit limit = new ResponseRateLimit(1, () -> 0, new SeededRandomness(1));
        for (String expected : List.of("RESPOND", "DROP", "TRUNCATE", "DROP", "TRUNCATE")) {
            for (String client : List.of("192.0.2.1", "198.51.100.1")) {
                assertThat(limit.admit(InetAddress.ofLiteral(client))).hasToString(expected);
            }
        }
    }
}

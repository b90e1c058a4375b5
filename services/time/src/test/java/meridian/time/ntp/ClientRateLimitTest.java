package meridian.time.ntp;

import static meridian.time.ntp.ClientRateLimit.Grant.ANSWER;
import static meridian.time.ntp.ClientRateLimit.Grant.REFUSAL;
import static meridian.time.ntp.ClientRateLimit.Grant.SILENCE;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import meridian.base.Network;
import org.junit.jupiter.api.Test;

class ClientRateLimitTest {
    private static final long SECOND = 1_000_000_000L;
    private static final InetAddress CLIENT = address("10.0.0.1");

    private final ClientRateLimit allowance = new ClientRateLimit(2);

    @Test
    void requests_over_the_limit_get_one_refusal_per_second() {
        assertThat(allowance.request(CLIENT, 0)).isEqualTo(ANSWER);
        assertThat(allowance.request(CLIENT, 0)).isEqualTo(ANSWER);
        assertThat(allowance.request(CLIENT, 0)).isEqualTo(REFUSAL);
        assertThat(allowance.request(CLIENT, SECOND / 4)).isEqualTo(SILENCE);
        assertThat(allowance.request(CLIENT, SECOND / 2)).isEqualTo(ANSWER);
        assertThat(allowance.request(CLIENT, SECOND / 2)).isEqualTo(SILENCE);
    }

    @Test
    void unused_quota_does_not_accumulate() {
        assertThat(allowance.request(CLIENT, 0)).isEqualTo(ANSWER);
        long later = 1_000 * SECOND;
        assertThat(allowance.request(CLIENT, later)).isEqualTo(ANSWER);
        assertThat(allowance.request(CLIENT, later)).isEqualTo(ANSWER);
        assertThat(allowance.request(CLIENT, later)).isEqualTo(REFUSAL);
    }

    @Test
    void clients_have_separate_limits() {
        exhaust(CLIENT);
        assertThat(allowance.request(address("10.0.0.2"), 0)).isEqualTo(ANSWER);
    }

    @Test
    void ipv6_clients_are_limited_by_prefix() {
        exhaust(address("fd00::1"));
        assertThat(allowance.request(address("fd00::2"), 0)).isEqualTo(SILENCE);
        assertThat(allowance.request(address("fd00:0:0:1::1"), 0)).isEqualTo(ANSWER);
    }

    @Test
    void the_least_recently_seen_client_is_evicted() {
        InetAddress busy = address("10.0.0.2");
        exhaust(CLIENT);
        exhaust(busy);
        for (int i = 1; i < ClientRateLimit.CLIENTS_MAX; i++) {
            allowance.request(address("11.0." + i / 256 + "." + i % 256), 0);
            assertThat(allowance.request(busy, 0)).isEqualTo(SILENCE);
        }
        assertThat(allowance.request(CLIENT, 0)).isEqualTo(ANSWER);
    }

    private void exhaust(InetAddress client) {
        while (allowance.request(client, 0) == ANSWER) {
            assertThat(client).isNotNull();
        }
    }

    private static InetAddress address(String text) {
        return Network.parse(text).first();
    }
}

package meridian.time.nts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import meridian.base.Address;
import meridian.testkit.SeededRandomness;
import meridian.time.ntp.NtpRequest;
import meridian.time.ntp.Reply;
import org.junit.jupiter.api.Test;

class NtsContactTest {
    private static final Address KEYS = new Address("127.0.0.1", 4460);
    private static final Address SERVER = new Address("127.0.0.1", 123);

    private long now;
    private int exchanges;
    private String refusal = "";

    private final NtsContact contact = new NtsContact(KEYS, this::exchange, () -> now, new SeededRandomness(1));

    private NtsGrant exchange(Address server) throws IOException {
        assertThat(server).isEqualTo(KEYS);
        exchanges++;
        if (!refusal.isEmpty()) {
            throw new IOException(refusal);
        }
        AesSiv key = new AesSiv(new byte[AesSiv.KEY_BYTES]);
        return new NtsGrant(SERVER, key, key, Collections.nCopies(2, new byte[100]));
    }

    @Test
    void the_key_exchange_is_repeated_when_the_cookies_are_used_up() throws IOException {
        assertThat(contact.next().server().getPort()).isEqualTo(123);
        contact.next();
        assertThat(exchanges).isEqualTo(1);
        now += Duration.ofMinutes(1).toNanos();
        contact.next();
        assertThat(exchanges).isEqualTo(2);
    }

    @Test
    void no_two_requests_are_alike() throws IOException {
        byte[] header = new NtpRequest(1).packet();
        assertThat(contact.next().proof().prove(header))
                .isNotEqualTo(contact.next().proof().prove(header));
    }

    @Test
    void a_failing_key_exchange_backs_off() {
        refusal = "it is full";
        int seconds = 100_000;
        for (int i = 0; i < seconds; i++) {
            now += Duration.ofSeconds(1).toNanos();
            assertThatThrownBy(contact::next).hasMessage("no keys from 127.0.0.1:4460: it is full");
        }
        assertThat(exchanges).isBetween(30, 40);
    }

    @Test
    void unusable_keys_are_replaced_with_backoff() throws IOException {
        contact.next();
        contact.received(new Reply.Kiss("RATE"), false);
        now += Duration.ofMinutes(1).toNanos();
        for (int i = 0; i < 3; i++) {
            contact.received(new Reply.Silence(), false);
        }
        contact.next();
        assertThat(exchanges).isEqualTo(2);
        for (int i = 0; i < 3; i++) {
            contact.received(new Reply.Silence(), false);
        }
        assertThatThrownBy(contact::next).hasMessage("it does not use the keys from its NTS key exchange");
        assertThat(exchanges).isEqualTo(2);
    }
}

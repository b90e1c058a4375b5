package meridian.time.ntp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Network;
import meridian.time.Exchange;
import meridian.time.Leap;
import meridian.time.TimeConfig;
import org.junit.jupiter.api.Test;

class PoolTest {
    private static final Address NAME = new Address("pool.example", TimeConfig.NTP_PORT);
    private static final Reply DENIED = new Reply.Kiss("DENY");
    private static final Reply GONE = new Reply.Unreachable("the port is unreachable");
    private static final Reply GOOD =
            new Reply.Response(new Exchange(0, 0, 0, 0, 0, new Exchange.Upstream(1, Leap.NONE, 0, 0, -20, 0)), false);

    private List<String> known = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3");
    private final Set<InetAddress> taken = new HashSet<>();
    private final Pool pool = pool();

    private Pool pool() {
        return new Pool(NAME, _ -> known.stream().map(PoolTest::address).toList(), taken);
    }

    @Test
    void no_server_is_used_twice() throws Exception {
        assertThat(Stream.of(requested(), requested(), requested()))
                .containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.3");
        assertThatThrownBy(this::requested)
                .isInstanceOf(IOException.class)
                .hasMessage("pool.example has no other servers at the moment");
        known = List.of("10.0.0.2", "10.0.0.4", "10.0.0.5");
        assertThat(requested()).isEqualTo("10.0.0.4");
        assertThat(requested(new PoolContact(pool())))
                .as("nor the one that another pool has, too")
                .isEqualTo("10.0.0.5");
    }

    private String requested() throws IOException {
        return requested(new PoolContact(pool));
    }

    private static String requested(PoolContact contact) throws IOException {
        return contact.next().server().getAddress().getHostAddress();
    }

    @Test
    void a_responsive_server_is_kept() throws Exception {
        PoolContact contact = new PoolContact(pool);
        for (int i = 0; i < 3 * PoolContact.FAILURES_MAX; i++) {
            assertThat(requested(contact)).isEqualTo("10.0.0.1");
            assertThat(contact.received(i % 2 == 0 ? GOOD : new Reply.Silence(), false))
                    .isFalse();
        }
    }

    @Test
    void a_silent_server_or_a_falseticker_is_replaced() throws Exception {
        for (Reply reply : List.of(new Reply.Silence(), GOOD)) {
            taken.clear();
            PoolContact contact = new PoolContact(pool());
            for (int i = 1; i < PoolContact.FAILURES_MAX; i++) {
                assertThat(requested(contact)).isEqualTo("10.0.0.1");
                assertThat(contact.received(reply, true)).isFalse();
            }
            assertThat(contact.received(reply, true)).isTrue();
            assertThat(requested(contact)).isEqualTo("10.0.0.2");
        }
    }

    @Test
    void a_server_that_denies_access_is_replaced_at_once() throws Exception {
        PoolContact contact = new PoolContact(pool);
        requested(contact);
        assertThat(contact.received(DENIED, false)).isTrue();
        assertThat(requested(contact)).isEqualTo("10.0.0.2");
        assertThat(contact.received(GONE, false)).isTrue();
        assertThat(requested(contact)).isEqualTo("10.0.0.3");
    }

    @Test
    void a_server_is_kept_if_there_is_no_replacement() throws Exception {
        known = List.of("10.0.0.1");
        PoolContact contact = new PoolContact(pool);
        requested(contact);
        assertThat(contact.received(GONE, false)).isFalse();
        assertThat(requested(contact)).isEqualTo("10.0.0.1");
        known = List.of("10.0.0.1", "10.0.0.9");
        assertThat(contact.received(GONE, false)).isTrue();
        assertThat(requested(contact)).isEqualTo("10.0.0.9");
    }

    @Test
    void a_server_that_denies_access_is_dropped_even_without_a_replacement() throws Exception {
        known = List.of("10.0.0.1");
        PoolContact contact = new PoolContact(pool);
        requested(contact);
        assertThat(contact.received(DENIED, false)).isTrue();
        assertThatThrownBy(contact::next).hasMessage("pool.example has no other servers at the moment");
        known = List.of("10.0.0.1", "10.0.0.9");
        assertThat(requested(contact)).isEqualTo("10.0.0.9");
    }

    @Test
    void the_list_of_refusing_servers_is_bounded() throws Exception {
        PoolContact contact = new PoolContact(pool);
        for (int i = 0; i < 3 * Pool.REFUSED_MOST; i++) {
            known = List.of("10.0.1." + i);
            requested(contact);
            contact.received(DENIED, false);
        }
        assertThat(taken).hasSize(Pool.REFUSED_MOST);
    }

    @Test
    void an_unresolvable_name_is_reported() {
        Pool unknown = new Pool(
                NAME,
                host -> {
                    throw new UnknownHostException(host);
                },
                taken);
        assertThatThrownBy(unknown::take)
                .isInstanceOf(IOException.class)
                .hasMessage("no address is known for pool.example");
    }

    private static InetAddress address(String text) {
        return Network.parse(text).first();
    }
}

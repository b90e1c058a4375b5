package meridian.edge.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.Network;
import meridian.server.EventLoops;
import meridian.server.PrivateNetwork;
import meridian.testkit.Await;
import meridian.testkit.NoLeaks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(NoLeaks.class)
class ListenerTest {
    private static final Optional<ProxyConfig> LOCAL_PROXIES =
            Optional.of(new ProxyConfig(List.of(Network.parse("127.0.0.0/8")), Duration.ofSeconds(5)));

    private Loops loops;

    @BeforeEach
    void start() {
        loops = Loops.start(loops(EventLoops.Io.AUTO), Optional.empty(), PrivateNetwork.NONE);
    }

    @AfterEach
    void stop() {
        loops.close();
    }

    static LoopsConfig loops(EventLoops.Io io) {
        return new LoopsConfig(2, io, 128, Optional.of(Duration.ofSeconds(30)));
    }

    static ListenerConfig plain() {
        return config(Optional.empty(), Optional.empty());
    }

    static ListenerConfig config(Optional<ListenerTlsConfig> tls, Optional<ProxyConfig> proxies) {
        return new ListenerConfig(new Address("127.0.0.1", 0), tls, proxies, 100, Optional.empty(), false);
    }

    private static ListenerConfig limited(int max, int perClientMax, Optional<ProxyConfig> proxies) {
        return new ListenerConfig(
                new Address("127.0.0.1", 0), Optional.empty(), proxies, max, Optional.of(perClientMax), false);
    }

    private Listener listen(ListenerConfig config) {
        return Listener.open(loops, config, List.of(), Machine.disk(), new WhoAmI());
    }

    @ParameterizedTest
    @EnumSource
    void connections_work_with_every_io_mechanism(EventLoops.Io io) throws IOException {
        try (Loops own = Loops.start(loops(io), Optional.empty(), PrivateNetwork.NONE);
                Listener listener =
                        Listener.open(own, limited(8, 8, Optional.empty()), List.of(), Machine.disk(), new WhoAmI())) {
            for (int i = 0; i < 20; i++) {
                try (Socket client = WhoAmI.connect(listener.address().getPort())) {
                    assertThat(WhoAmI.request(client)).isEqualTo("127.0.0.1");
                }
                Await.until("it is counted no more", () -> listener.connections() == 0);
            }
        }
    }

    @Test
    void a_port_that_is_taken_is_named() {
        try (Listener first = listen(plain())) {
            Address taken = new Address("127.0.0.1", first.address().getPort());
            ListenerConfig same =
                    new ListenerConfig(taken, Optional.empty(), Optional.empty(), 1, Optional.empty(), false);
            assertThatThrownBy(() -> listen(same))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("cannot listen on " + taken);
        }
    }

    @Test
    void listeners_with_reuse_port_share_their_port() {
        IntFunction<ListenerConfig> on = port -> new ListenerConfig(
                new Address("127.0.0.1", port), Optional.empty(), Optional.empty(), 1, Optional.empty(), true);
        try (Listener first = listen(on.apply(0));
                Listener second = listen(on.apply(first.address().getPort()))) {
            assertThat(second.address()).isEqualTo(first.address());
        }
    }

    @Test
    void connections_over_the_limit_are_closed_at_once() throws IOException {
        try (Listener listener = listen(limited(2, 10, Optional.empty()));
                Socket first = WhoAmI.connect(listener.address().getPort())) {
            assertThat(WhoAmI.request(first)).isNotEmpty();
            try (Socket second = WhoAmI.connect(listener.address().getPort())) {
                assertThat(WhoAmI.request(second)).isNotEmpty();
                assertThatOneMoreIsRefused(listener);
            }
            Await.until("there is room again", () -> listener.connections() == 1);
            try (Socket third = WhoAmI.connect(listener.address().getPort())) {
                assertThat(WhoAmI.request(third)).isNotEmpty();
            }
        }
    }

    private static void assertThatOneMoreIsRefused(Listener listener) throws IOException {
        long before = listener.refused();
        try (Socket more = WhoAmI.connect(listener.address().getPort())) {
            assertThat(WhoAmI.request(more)).isEmpty();
        }
        assertThat(listener.refused()).isEqualTo(before + 1);
    }

    @Test
    void the_per_client_limit_is_enforced() throws IOException {
        try (Listener listener = listen(limited(10, 1, Optional.empty()));
                Socket first = WhoAmI.connect(listener.address().getPort())) {
            assertThat(WhoAmI.request(first)).isNotEmpty();
            assertThatOneMoreIsRefused(listener);
            assertThat(listener.connections()).isEqualTo(1);
            listener.change(limited(10, 2, Optional.empty()));
            try (Socket second = WhoAmI.connect(listener.address().getPort())) {
                assertThat(WhoAmI.request(second))
                        .as("with a limit that was raised")
                        .isNotEmpty();
            }
        }
    }

    @Test
    void behind_a_proxy_the_client_address_comes_from_the_header() throws IOException {
        try (Listener listener = listen(limited(10, 1, LOCAL_PROXIES));
                Socket first = WhoAmI.connect(listener.address().getPort());
                Socket second = WhoAmI.connect(listener.address().getPort());
                Socket again = WhoAmI.connect(listener.address().getPort());
                Socket itself = WhoAmI.connect(listener.address().getPort())) {
            assertThat(WhoAmI.request(first, "PROXY TCP4 192.0.2.1 192.0.2.9 4711 80\r\n?"))
                    .isEqualTo("192.0.2.1");
            assertThat(WhoAmI.request(second, "PROXY TCP6 2001:db8::1 2001:db8::9 4711 80\r\n?"))
                    .isEqualTo("2001:db8:0:0:0:0:0:1");
            assertThat(WhoAmI.request(again, "PROXY TCP4 192.0.2.1 192.0.2.9 4712 80\r\n?"))
                    .isEmpty();
            assertThat(WhoAmI.request(itself, "PROXY UNKNOWN\r\n?")).isEqualTo("127.0.0.1");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1\r\n\r\n",
                "PROXY TCP4 192.0.2.1 192.0.2.9 4711\r\n?",
                "PROXY TCP4 host 192.0.2.9 4711 80\r\n?",
                "\r\n\r\n\0\r\nQUIT\n1\u0011\0\u000c............"
            })
    void a_proxy_that_sends_no_valid_header_is_cut_off(String sent) throws IOException {
        try (Listener listener = listen(config(Optional.empty(), LOCAL_PROXIES));
                Socket proxy = WhoAmI.connect(listener.address().getPort())) {
            assertThat(WhoAmI.request(proxy, sent)).isEmpty();
        }
    }

    @Test
    void a_proxy_that_sends_nothing_is_cut_off() throws IOException {
        ProxyConfig hasty = new ProxyConfig(List.of(Network.parse("127.0.0.1")), Duration.ofMillis(50));
        try (Listener listener = listen(config(Optional.empty(), Optional.of(hasty)));
                Socket proxy = WhoAmI.connect(listener.address().getPort())) {
            assertThat(WhoAmI.request(proxy, "PROXY")).isEmpty();
        }
    }

    @Test
    void an_untrusted_client_cannot_send_a_proxy_header() throws IOException {
        ProxyConfig elsewhere = new ProxyConfig(List.of(Network.parse("192.0.2.0/24")), Duration.ofSeconds(5));
        try (Listener listener = listen(config(Optional.empty(), Optional.of(elsewhere)));
                Socket client = WhoAmI.connect(listener.address().getPort())) {
            assertThat(WhoAmI.request(client, "PROXY TCP4 192.0.2.1 192.0.2.9 4711 80\r\n?"))
                    .isEqualTo("127.0.0.1");
        }
    }
}

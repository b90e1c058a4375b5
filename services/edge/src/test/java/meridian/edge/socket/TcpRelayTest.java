package meridian.edge.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocket;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(NoLeaks.class)
class TcpRelayTest {
    private static final int MEBIBYTE = 1 << 20;
    private static final TcpRelayConfig CONFIG =
            new TcpRelayConfig(Duration.ofSeconds(5), 2, Duration.ofSeconds(30), 1 << 16, Optional.empty());

    @TempDir
    private Path folder;

    private Loops loops;

    @BeforeEach
    void start() {
        loops = Loops.start(ListenerTest.loops(EventLoops.Io.AUTO), Optional.empty(), PrivateNetwork.NONE);
    }

    @AfterEach
    void stop() {
        loops.close();
    }

    private Listener relay(Destinations destinations) {
        return relay(CONFIG, destinations);
    }

    private Listener relay(TcpRelayConfig config, Destinations destinations) {
        return relay(ListenerTest.plain(), config, destinations, Optional.empty());
    }

    private Listener relay(
            ListenerConfig listener, TcpRelayConfig config, Destinations destinations, Optional<OriginTls> tls) {
        TcpRelay relay = new TcpRelay(loops, config, destinations, tls);
        return Listener.open(loops, listener, List.of(), Machine.disk(), relay);
    }

    private static Socket connect(Listener listener) throws IOException {
        return WhoAmI.connect(listener.address().getPort());
    }

    @Test
    void data_is_relayed_in_both_directions() throws IOException {
        try (TcpOrigin origin = TcpOrigin.echo()) {
            Places places = new Places(origin.endpoint());
            try (Listener listener = relay(places);
                    Socket client = connect(listener)) {
                assertThat(WhoAmI.request(client, "one\n")).isEqualTo("one");
                assertThat(WhoAmI.request(client, "three\n")).isEqualTo("three");
            }
            assertThat(places.endings()).containsExactly("reached, COMPLETE");
            assertThat(places.passed()).containsExactly(new Destinations.Passed(10, 10));
        }
    }

    @Test
    void an_origin_may_speak_first() throws IOException {
        try (TcpOrigin origin = new TcpOrigin(connection ->
                        connection.getOutputStream().write("welcome\n".getBytes(StandardCharsets.US_ASCII)));
                Listener listener = relay(new Places(origin.endpoint()));
                Socket client = connect(listener)) {
            assertThat(client.getInputStream().readAllBytes()).asString().isEqualTo("welcome\n");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTO", "NIO"})
    void a_half_closed_end_can_still_read(EventLoops.Io io) throws IOException {
        loops.close();
        loops = Loops.start(ListenerTest.loops(io), Optional.empty(), PrivateNetwork.NONE);
        try (TcpOrigin origin = new TcpOrigin(connection ->
                connection.getOutputStream().write(connection.getInputStream().readAllBytes()))) {
            Places places = new Places(origin.endpoint());
            try (Listener listener = relay(places)) {
                for (int i = 0; i < 50; i++) {
                    try (Socket client = connect(listener)) {
                        client.getOutputStream().write("everything".getBytes(StandardCharsets.US_ASCII));
                        client.shutdownOutput();
                        assertThat(client.getInputStream().readAllBytes())
                                .asString()
                                .isEqualTo("everything");
                    }
                }
            }
            assertThat(places.endings()).hasSize(50).containsOnly("reached, COMPLETE");
        }
    }

    @Test
    void a_slow_reader_applies_back_pressure() throws IOException {
        int all = 128 * MEBIBYTE;
        AtomicLong written = new AtomicLong();
        try (TcpOrigin origin = new TcpOrigin(connection -> flood(connection.getOutputStream(), all, written));
                Listener listener = relay(new Places(origin.endpoint()));
                Socket client = connect(listener)) {
            Await.until("the origin can write no more", () -> {
                long before = written.get();
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                return before > 0 && before == written.get();
            });
            assertThat(written.get()).as("what the kernel and the relay hold").isLessThan(all / 2);
            assertThat(client.getInputStream().transferTo(OutputStream.nullOutputStream()))
                    .isEqualTo(all);
        }
    }

    private static void flood(OutputStream out, int all, AtomicLong written) throws IOException {
        byte[] piece = new byte[1 << 14];
        while (written.get() < all) {
            out.write(piece);
            written.addAndGet(piece.length);
        }
    }

    @Test
    void another_endpoint_takes_over_for_one_that_cannot_be_reached() throws IOException {
        try (TcpOrigin origin = TcpOrigin.echo()) {
            Places places = new Places(TcpOrigin.absent(), origin.endpoint());
            try (Listener listener = relay(places);
                    Socket client = connect(listener)) {
                assertThat(WhoAmI.request(client, "hello\n")).isEqualTo("hello");
            }
            assertThat(places.endings()).containsExactly("CONNECT_FAILED", "reached, COMPLETE");
        }
    }

    @Test
    void a_client_is_refused_when_its_attempts_are_used_up() throws IOException {
        Places places = new Places(TcpOrigin.absent(), TcpOrigin.absent(), TcpOrigin.absent());
        try (Listener listener = relay(places);
                Socket client = connect(listener)) {
            assertThat(WhoAmI.request(client, "hello\n")).isEmpty();
        }
        assertThat(places.endings()).containsExactly("CONNECT_FAILED", "CONNECT_FAILED");
    }

    @Test
    void an_origin_reset_is_distinguished_from_a_close() throws IOException {
        try (TcpOrigin origin = new TcpOrigin(connection -> {
            connection.getInputStream().read();
            connection.setSoLinger(true, 0);
        })) {
            Places places = new Places(origin.endpoint());
            try (Listener listener = relay(places);
                    Socket client = connect(listener)) {
                assertThat(WhoAmI.request(client)).isEmpty();
                assertThat(places.endings()).containsExactly("reached, BROKEN");
            }
        }
    }

    @Test
    void an_idle_connection_is_closed() throws IOException {
        TcpRelayConfig impatient =
                new TcpRelayConfig(Duration.ofSeconds(5), 1, Duration.ofMillis(100), 1 << 16, Optional.empty());
        try (TcpOrigin origin = TcpOrigin.echo();
                Listener listener = relay(impatient, new Places(origin.endpoint()));
                Socket client = connect(listener)) {
            assertThat(WhoAmI.request(client, "hello\n")).isEqualTo("hello");
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    /** The second relay trusts the first one's PROXY header, and passes it to the origin. */
    @Test
    void origins_get_the_client_address() throws IOException {
        ProxyConfig trusting = new ProxyConfig(List.of(Network.parse("127.0.0.1")), Duration.ofSeconds(5));
        try (TcpOrigin origin = TcpOrigin.echo();
                Listener second = relay(
                        ListenerTest.config(Optional.empty(), Optional.of(trusting)),
                        announcing(ProxyVersion.V1),
                        new Places(origin.endpoint()),
                        Optional.empty());
                Listener first = relay(announcing(ProxyVersion.V2), new Places(endpoint(second)));
                Socket client = connect(first)) {
            assertThat(WhoAmI.request(client, "hello\n"))
                    .isEqualTo("PROXY TCP4 127.0.0.1 127.0.0.1 " + client.getLocalPort() + " "
                            + second.address().getPort() + "\r");
            assertThat(WhoAmI.line(client.getInputStream())).isEqualTo("hello");
        }
    }

    private static TcpRelayConfig announcing(ProxyVersion version) {
        return new TcpRelayConfig(Duration.ofSeconds(5), 1, Duration.ofSeconds(30), 1 << 16, Optional.of(version));
    }

    private static meridian.edge.balance.Endpoint endpoint(Listener listener) {
        return TcpOrigin.endpoint(listener.address().getPort());
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "elsewhere.org"})
    void tls_is_terminated_and_re_originated_to_verified_origins(String host) throws Exception {
        Papers papers = new Papers(folder);
        ListenerConfig outside =
                ListenerTest.config(Optional.of(Papers.tls(papers.files("outside", "a.org"))), Optional.empty());
        ListenerConfig inside =
                ListenerTest.config(Optional.of(Papers.tls(papers.files("inside", host))), Optional.empty());
        OriginTlsConfig trust =
                new OriginTlsConfig(Optional.of(papers.authority()), Optional.empty(), Optional.empty(), true);
        try (TcpOrigin origin = TcpOrigin.echo();
                OriginTls tls = OriginTls.open(trust, List.of(), Machine.disk());
                Listener second = relay(inside, CONFIG, new Places(origin.endpoint()), Optional.empty());
                Listener first = relay(outside, CONFIG, new Places(endpoint(second)), Optional.of(tls));
                SSLSocket client =
                        Papers.connect(papers.trusting(), first.address().getPort(), "a.org")) {
            assertThat(WhoAmI.request(client, "hello\n")).isEqualTo(host.equals("localhost") ? "hello" : "");
        }
    }
}

package meridian.edge.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Address;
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

@ExtendWith(NoLeaks.class)
class UdpRelayTest {
    private static final Address LOOPBACK = new Address("127.0.0.1", 0);
    private static final int DATAGRAM_MAX = 1_000;

    private Loops loops;
    private DatagramSocket origin;

    @BeforeEach
    void start() throws IOException {
        loops = Loops.start(ListenerTest.loops(EventLoops.Io.AUTO), Optional.empty(), PrivateNetwork.NONE);
        origin = socket();
        Thread.startVirtualThread(this::echo);
    }

    @AfterEach
    void stop() {
        origin.close();
        loops.close();
    }

    private static DatagramSocket socket() throws IOException {
        return new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private void echo() {
        DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_MAX * 2], DATAGRAM_MAX * 2);
        try {
            while (true) {
                packet.setLength(DATAGRAM_MAX * 2);
                origin.receive(packet);
                origin.send(packet);
            }
        } catch (IOException _) {
            // It is closed.
        }
    }

    private UdpRelay relay(int sessionsMax, Duration idleMax, Destinations destinations) {
        return UdpRelay.open(loops, LOOPBACK, new UdpRelayConfig(sessionsMax, idleMax, DATAGRAM_MAX), destinations);
    }

    private Places places() {
        return new Places(TcpOrigin.endpoint(origin.getLocalPort()));
    }

    private static void send(UdpRelay relay, DatagramSocket client, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        client.send(new DatagramPacket(bytes, bytes.length, relay.address()));
    }

    private static String receive(DatagramSocket client, int timeoutMillis) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_MAX * 2], DATAGRAM_MAX * 2);
        client.setSoTimeout(timeoutMillis);
        client.receive(packet);
        return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.US_ASCII);
    }

    private static String request(UdpRelay relay, DatagramSocket client, String text) throws IOException {
        send(relay, client, text);
        return receive(client, 10_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTO", "NIO"})
    void each_client_gets_its_own_responses(EventLoops.Io io) throws IOException {
        loops.close();
        loops = Loops.start(ListenerTest.loops(io), Optional.empty(), PrivateNetwork.NONE);
        Places places = places();
        try (UdpRelay relay = relay(10, Duration.ofSeconds(30), places);
                DatagramSocket one = socket();
                DatagramSocket two = socket()) {
            for (int i = 0; i < 20; i++) {
                assertThat(request(relay, one, "one " + i)).isEqualTo("one " + i);
                assertThat(request(relay, two, "two " + i)).isEqualTo("two " + i);
            }
            assertThat(relay.sessions()).isEqualTo(2);
        }
        assertThat(places.endings()).containsExactly("reached, COMPLETE", "reached, COMPLETE");
    }

    @Test
    void idle_sessions_expire() throws IOException {
        Places places = places();
        try (UdpRelay relay = relay(10, Duration.ofMillis(50), places);
                DatagramSocket client = socket()) {
            Await.until("a client is answered", () -> hasResponse(relay, client));
            Await.until("it is forgotten", () -> relay.sessions() == 0);
            Await.until("it is answered as a new one", () -> hasResponse(relay, client));
        }
        assertThat(places.endings()).hasSizeGreaterThanOrEqualTo(2).contains("reached, COMPLETE");
    }

    /** On a busy machine a session may expire before its response arrives. */
    private static boolean hasResponse(UdpRelay relay, DatagramSocket client) {
        try {
            send(relay, client, "hello");
            return receive(client, 200).equals("hello");
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void clients_over_the_session_limit_are_dropped() throws IOException {
        try (UdpRelay relay = relay(1, Duration.ofSeconds(30), places());
                DatagramSocket one = socket();
                DatagramSocket two = socket()) {
            assertThat(request(relay, one, "one")).isEqualTo("one");
            send(relay, two, "two");
            assertThatThrownBy(() -> receive(two, 100)).isInstanceOf(SocketTimeoutException.class);
            assertThat(request(relay, one, "one again")).isEqualTo("one again");
        }
    }

    @Test
    void oversized_datagrams_are_dropped_and_not_truncated() throws IOException {
        try (UdpRelay relay = relay(1, Duration.ofSeconds(30), places());
                DatagramSocket client = socket()) {
            String longest = "a".repeat(DATAGRAM_MAX);
            send(relay, client, longest + "a");
            assertThat(request(relay, client, longest)).isEqualTo(longest);
        }
    }

    @Test
    void an_endpoint_without_a_listener_is_abandoned() throws IOException {
        DatagramSocket closed = socket();
        int port = closed.getLocalPort();
        closed.close();
        Places places = new Places(TcpOrigin.endpoint(port));
        try (UdpRelay relay = relay(1, Duration.ofSeconds(30), places);
                DatagramSocket client = socket()) {
            send(relay, client, "hello");
            Await.until("it is noticed", () -> places.endings().contains("CONNECT_FAILED"));
        }
    }

    @Test
    void a_port_that_is_taken_is_named() {
        Address taken = new Address("127.0.0.1", origin.getLocalPort());
        assertThatThrownBy(() -> UdpRelay.open(loops, taken, new UdpRelayConfig(1, Duration.ofSeconds(1), 1), places()))
                .hasMessageContaining("cannot listen on " + taken);
    }
}

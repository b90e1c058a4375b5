package meridian.bench.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.ClosedLoop;
import meridian.bench.report.Window;
import org.junit.jupiter.api.Test;

class TimeClientsTest {
    private static final byte SERVER = 0x24;
    private static final byte UNSYNCHRONISED_SERVER = (byte) 0xe4;

    private static final int TRIES_MAX = 100;

    @Test
    void clients_send_requests_repeatedly() throws Exception {
        try (FakeServer server = new FakeServer(SERVER)) {
            Window window = request(server, 4);
            assertThat(window.operations()).isGreaterThan(4);
            assertThat(window.errors()).isEmpty();
        }
    }

    @Test
    void a_response_without_the_time_is_an_error() throws Exception {
        try (FakeServer server = new FakeServer(UNSYNCHRONISED_SERVER)) {
            Window window = request(server, 2);
            assertThat(window.operations()).isZero();
            assertThat(window.errors()).containsOnlyKeys("it is unsynchronised, or refuses the request");
        }
    }

    @Test
    void a_server_is_up_when_it_serves_the_time() {
        ByteBuffer response =
                ByteBuffer.allocate(TimeRequest.BYTES).put(0, SERVER).put(1, (byte) 2);
        assertThat(TimeRequest.problem(response)).isEmpty();
        assertThat(TimeRequest.problem(response.put(1, (byte) 0))).isPresent();
        assertThat(TimeRequest.problem(ByteBuffer.allocate(4))).isEqualTo(Optional.of("a response of 4 bytes"));
    }

    private static Window request(FakeServer server, int clients) {
        try (TimeClients requesting = TimeClients.connect(server.address(), clients);
                ClosedLoop loop = ClosedLoop.start(requesting.operations(), Machine.ticker())) {
            Window window = loop.closeWindow();
            // A busy machine may need more than one try.
            for (int tries = 0; responses(window) <= clients && tries < TRIES_MAX; tries++) {
                loop.run(Duration.ofMillis(300));
                window = loop.closeWindow();
            }
            return window;
        }
    }

    private static long responses(Window window) {
        return window.operations()
                + window.errors().values().stream().mapToLong(Long::longValue).sum();
    }

    /** Echoes the request's cookie. */
    private static final class FakeServer implements AutoCloseable {
        private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        private final byte first;

        FakeServer(byte first) throws IOException {
            this.first = first;
            Thread.ofPlatform().daemon().start(this::serve);
        }

        Address address() {
            return new Address("127.0.0.1", socket.getLocalPort());
        }

        private void serve() {
            DatagramPacket packet = new DatagramPacket(new byte[TimeRequest.BYTES], TimeRequest.BYTES);
            try {
                while (!socket.isClosed()) {
                    socket.receive(packet);
                    ByteBuffer bytes = ByteBuffer.wrap(packet.getData());
                    bytes.putLong(24, bytes.getLong(40)).put(0, first).put(1, (byte) 2);
                    socket.send(packet);
                }
            } catch (IOException e) {
                assertThat(socket.isClosed()).isTrue();
            }
        }

        @Override
        public void close() {
            socket.close();
        }
    }
}

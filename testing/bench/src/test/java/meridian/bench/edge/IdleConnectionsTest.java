package meridian.bench.edge;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.RunningSystem;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;
import org.junit.jupiter.api.Test;

class IdleConnectionsTest {
    private static final Measure MEASURE = new Measure("idle", Measure.Quantity.KILOBYTES, new Goal.None());

    @Test
    void connections_that_the_gateway_closes_are_no_idle_ones() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread responding = Thread.ofVirtual().start(() -> answerOnce(server));
            Address gateway = new Address("127.0.0.1", server.getLocalPort());

            assertThatThrownBy(() -> new IdleConnections(MEASURE, 0, 1).run(new Alone(gateway), gateway))
                    .isInstanceOf(BenchFailure.class)
                    .hasMessageContaining("closed one of them");
            responding.join();
        }
    }

    private static void answerOnce(ServerSocket server) {
        try (Socket client = server.accept()) {
            client.getInputStream().read(new byte[1024]);
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            client.shutdownOutput();
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Alone(Address address) implements RunningSystem {
        @Override
        public List<Address> endpoints() {
            return List.of(address);
        }

        @Override
        public void requireAlive() {}

        @Override
        public List<Long> processIds() {
            return List.of(ProcessHandle.current().pid());
        }

        @Override
        public void close() {}
    }
}

package meridian.bench.mixed;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.ConnectedClients;
import meridian.bench.Operation;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;
import org.apache.kafka.common.utils.Utils;

/** Clients on all nodes, whose operation is a pipeline of 16 SETs. */
final class CacheSets implements ClientWorkload {
    private static final int PORT_OFFSET = 7;
    private static final int CLIENTS = 12;
    private static final int PIPELINE = 16;
    private static final int TIMEOUT_MILLIS = 20_000;

    /** Returns the error, if any. */
    static Optional<String> writeOnce(Address node) {
        try (Socket socket = open(node)) {
            return write(socket);
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    private static Socket open(Address node) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port() + PORT_OFFSET);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private static Optional<String> write(Socket socket) {
        String command = "SET key" + socket.getLocalPort() + " " + "x".repeat(100) + "\r\n";
        String expected = "+OK\r\n".repeat(PIPELINE);
        try {
            socket.getOutputStream().write(command.repeat(PIPELINE).getBytes(StandardCharsets.US_ASCII));
            String replies =
                    new String(socket.getInputStream().readNBytes(expected.length()), StandardCharsets.US_ASCII);
            return replies.equals(expected) ? Optional.empty() : Optional.of(replies);
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    @Override
    public Measure measure() {
        return new Measure("cache-16-sets", Measure.Quantity.OPERATIONS_PER_SECOND, new Goal.None());
    }

    @Override
    public Clients connect(List<Address> endpoints) {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                sockets.add(open(endpoints.get(i % endpoints.size())));
            }
        } catch (IOException e) {
            throw new BenchFailure("Failed to connect to the cache: " + e.getMessage(), e);
        }
        return new ConnectedClients(
                () -> {
                    threads.close();
                    sockets.forEach(socket -> Utils.closeQuietly(socket, "a connection"));
                },
                sockets.stream()
                        .<Operation>map(socket -> completion -> threads.execute(
                                () -> write(socket).ifPresentOrElse(completion::failed, completion::succeeded)))
                        .toList());
    }
}

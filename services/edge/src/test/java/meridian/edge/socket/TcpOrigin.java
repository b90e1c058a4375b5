package meridian.edge.socket;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import meridian.base.Address;
import meridian.edge.balance.Endpoint;
import meridian.edge.balance.EndpointInfo;

/** A server that runs a handler for each connection, each on its own thread. */
final class TcpOrigin implements AutoCloseable {
    private final ServerSocket server;

    /** Handles a connection, which is closed afterwards. */
    interface Treatment {
        void apply(Socket connection) throws IOException;
    }

    TcpOrigin(Treatment treatment) throws IOException {
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(() -> {
            while (!server.isClosed()) {
                accept(treatment);
            }
        });
    }

    static TcpOrigin echo() throws IOException {
        return new TcpOrigin(connection -> connection.getInputStream().transferTo(connection.getOutputStream()));
    }

    private void accept(Treatment treatment) {
        try {
            Socket connection = server.accept();
            Thread.startVirtualThread(() -> {
                try (connection) {
                    treatment.apply(connection);
                } catch (IOException _) {
                    // The other end is gone, as tests may want.
                }
            });
        } catch (IOException _) {
            // It is closed, and so the loop ends.
        }
    }

    Endpoint endpoint() {
        return endpoint(server.getLocalPort());
    }

    static Endpoint endpoint(int port) {
        return new Endpoint(new EndpointInfo(new Address("localhost", port), 1, ""));
    }

    /** An endpoint without a listener. */
    static Endpoint absent() {
        try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            return endpoint(socket.getLocalPort());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}

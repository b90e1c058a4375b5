package meridian.edge.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** A server with a custom handler for each connection. */
final class RawOrigin implements AutoCloseable {
    private final ServerSocket socket;
    private final AtomicInteger connections = new AtomicInteger();

    /** Handles a connection, which is closed afterwards. */
    interface Talk {
        void with(Conversation gateway) throws IOException;
    }

    RawOrigin(Talk talk) throws IOException {
        // With the default backlog of 50, a burst of connections would time out on a busy machine.
        socket = new ServerSocket(0, 1024, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Socket accepted = socket.accept();
                    connections.incrementAndGet();
                    Thread.ofVirtual().start(() -> serve(accepted, talk));
                }
            } catch (IOException _) {
                // It was closed.
            }
        });
    }

    static void serve(Socket accepted, Talk talk) {
        try (Conversation gateway = new Conversation(accepted)) {
            talk.with(gateway);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int connections() {
        return connections.get();
    }

    String address() {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

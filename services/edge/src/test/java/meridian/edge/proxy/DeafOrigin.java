package meridian.edge.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An address where connects hang: its backlog is full and nothing accepts, at least for a while. */
final class DeafOrigin implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 200;
    private static final int QUEUE_MAX = 16;

    private final ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final List<Socket> queue = new ArrayList<>();

    DeafOrigin() throws IOException {
        boolean isFull = false;
        while (!isFull && queue.size() < QUEUE_MAX) {
            Socket waiting = new Socket();
            queue.add(waiting);
            try {
                waiting.connect(socket.getLocalSocketAddress(), TIMEOUT_MILLIS);
            } catch (SocketTimeoutException _) {
                isFull = true;
            }
        }
    }

    /** Pending connects are served after that. */
    void hearAfter(Duration silence, RawOrigin.Talk talk) throws IOException {
        Pause.of(silence);
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket accepted = socket.accept();
                    Thread.startVirtualThread(() -> RawOrigin.serve(accepted, talk));
                }
            } catch (IOException _) {
                // It was closed.
            }
        });
    }

    String address() {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        for (Socket waiting : queue) {
            waiting.close();
        }
        socket.close();
    }
}

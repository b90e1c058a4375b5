package meridian.chaos.attack;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import meridian.base.Address;

/** A raw connection. */
final class RawConnection implements AutoCloseable {
    private static final String UNAUTHENTICATED = "127.0.0.2";
    private static final String CUSTOMER = "127.0.0.1";

    private final Socket socket;

    private RawConnection(Socket socket) {
        this.socket = socket;
    }

    static RawConnection unauthenticated(Address to, Duration timeout) throws IOException {
        return open(UNAUTHENTICATED, to, timeout);
    }

    static RawConnection ofCustomer(Address to, Duration timeout) throws IOException {
        return open(CUSTOMER, to, timeout);
    }

    private static RawConnection open(String from, Address to, Duration timeout) throws IOException {
        Socket socket = new Socket();
        try {
            int millis = Math.toIntExact(timeout.toMillis());
            socket.bind(new InetSocketAddress(InetAddress.getByName(from), 0));
            socket.connect(new InetSocketAddress(to.host(), to.port()), millis);
            socket.setSoTimeout(millis);
            return new RawConnection(socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void send(String text) throws IOException {
        send(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Reads until the other side closes. */
    String readToEnd() throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        socket.getInputStream().transferTo(response);
        return response.toString(StandardCharsets.UTF_8);
    }

    /** Discards all input, so that the other side never blocks on us. */
    void ignoreResponses() {
        Thread.ofVirtual().start(() -> {
            try {
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
                // The connection is closed.
            }
        });
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

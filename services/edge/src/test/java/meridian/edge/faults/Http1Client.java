package meridian.edge.faults;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 client that reuses one connection as long as possible. */
final class Http1Client implements SequentialClient {
    private final int port;
    private final Duration timeout;
    private @Nullable Socket socket;
    private Message.@Nullable Reader in;

    /** @param timeout longer than the gateway takes at worst */
    Http1Client(int port, Duration timeout) {
        this.port = port;
        this.timeout = timeout;
    }

    @Override
    public Outcome request(TracedRequest question) {
        boolean hasBegun = false;
        try {
            Message.Reader responses = connect();
            send(question);
            Message.Head head = responses.head();
            if (head.isEmpty()) {
                throw new IOException("closed without an answer");
            }
            hasBegun = true;
            byte[] body = responses.body(head);
            if (responses.hasMore()) {
                return new Outcome.Surplus(responses.head().line());
            }
            if (head.header("connection").equals("close")) {
                close();
            }
            return head.status() == 200
                    ? new Outcome.Responded(head.header("x-id"), head.header("x-heard"), TracedRequest.sum(body))
                    : new Outcome.Refused(head.status(), new String(body, StandardCharsets.UTF_8));
        } catch (SocketTimeoutException _) {
            close();
            return new Outcome.Silence();
        } catch (IOException e) {
            close();
            return new Outcome.Broken(hasBegun, String.valueOf(e.getMessage()));
        }
    }

    private Message.Reader connect() throws IOException {
        if (socket == null || in == null) {
            Socket connected = new Socket(InetAddress.getLoopbackAddress(), port);
            connected.setTcpNoDelay(true);
            connected.setSoTimeout((int) timeout.toMillis());
            socket = connected;
            in = new Message.Reader(new BufferedInputStream(connected.getInputStream()));
        }
        return in;
    }

    private void send(TracedRequest question) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes((question.method() + " / HTTP/1.1\r\nhost: a\r\nx-id: " + question.id() + "\r\nx-want: "
                        + question.responseBytes() + "\r\ncontent-length: " + question.bodyBytes() + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        all.writeBytes(question.body());
        if (socket != null) {
            socket.getOutputStream().write(all.toByteArray());
        }
    }

    @Override
    public void close() {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        socket = null;
    }
}

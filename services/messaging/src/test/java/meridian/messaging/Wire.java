package meridian.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** A raw connection. In its texts {@code |} stands for CRLF. */
final class Wire implements AutoCloseable {
    static final String CLOSED = "<closed>";

    final String info;
    private final Socket socket;
    private final BufferedReader in;

    Wire(int port) {
        try {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(60_000);
            socket.setTcpNoDelay(true);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        info = line();
    }

    /** @param options further members of the JSON object, each after a comma and with single quotes */
    static Wire connect(int port, String options) {
        Wire wire = new Wire(port);
        wire.send(("CONNECT {'verbose':false,'pedantic':false,'headers':true,'no_responders':true" + options + "}|")
                .replace('\'', '"'));
        return wire;
    }

    void send(String text) {
        try {
            socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException _) {
            // The next read shows that it is closed.
        }
    }

    String line() {
        try {
            return Objects.requireNonNullElse(in.readLine(), CLOSED);
        } catch (SocketException _) {
            return CLOSED;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The payload of the next message, which has no headers. */
    String payload() {
        assertThat(line()).startsWith("MSG ");
        return line();
    }

    /** Returns all that arrives until the server has processed the text. */
    String exchange(String text) {
        send(text + "PING|");
        StringBuilder received = new StringBuilder();
        for (String line = line(); !line.equals("PONG"); line = line()) {
            if (line.equals(CLOSED)) {
                return received + CLOSED;
            }
            received.append(line).append('|');
        }
        return received.toString();
    }

    static String pub(String subject, Object payload) {
        return "PUB " + subject + " " + payload.toString().length() + "|" + payload + "|";
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package meridian.testkit.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** Sends an input to a server in this process, on a new connection, and returns what the server sends until it closes. */
public final class Loopback {
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final int DATAGRAM_BYTES_MAX = 65_507;

    /** When the client closes its half of the connection. HTTP servers then abandon its requests. */
    private enum End {
        AT_ONCE,
        WHEN_QUIET,
        NEVER
    }

    private Loopback() {}

    /** Closes the client's half of the connection after the input. */
    public static String send(int port, byte[] input) throws IOException {
        return send(port, input, End.AT_ONCE);
    }

    /** For an input that makes the server close the connection once it has responded. */
    public static String sendAndWait(int port, byte[] input) throws IOException {
        return send(port, input, End.NEVER);
    }

    /** Does not wait for a response. */
    public static void datagram(int port, byte[] input) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            int length = Math.min(input.length, DATAGRAM_BYTES_MAX);
            socket.send(new DatagramPacket(input, length, InetAddress.getLoopbackAddress(), port));
        }
    }

    /**
     * An input whose first empty line ends in LF instead of CRLF is completed to a request with a valid length, so that a
     * change to its body does not invalidate it. Any other input is sent as it is.
     */
    public static String http(int port, byte[] input) throws IOException {
        String[] parts = new String(input, ISO_8859_1).split("\n\n", 2);
        return parts.length == 1
                ? send(port, input, End.WHEN_QUIET)
                : sendAndWait(port, request(parts[0], parts[1]).getBytes(ISO_8859_1));
    }

    private static String request(String head, String body) {
        return head.replace("\n", "\r\n")
                + (head.contains("\nHost:") ? "" : "\r\nHost: localhost")
                + "\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String send(int port, byte[] input, End end) throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            // Otherwise closed connections would use up the machine's ports.
            socket.setSoLinger(true, 0);
            try {
                socket.getOutputStream().write(input);
                if (end == End.WHEN_QUIET) {
                    socket.setSoTimeout(1);
                    read(socket, response);
                }
                socket.setSoTimeout((int) FuzzTarget.responseTimeout().toMillis());
                if (end != End.NEVER) {
                    socket.shutdownOutput();
                }
                read(socket, response);
            } catch (SocketException _) {
                // The server has closed the connection without reading all of the input.
            }
        }
        return response.toString(ISO_8859_1);
    }

    /** After a timeout it continues only while the server is busy, so that the work counts for this input. */
    private static void read(Socket socket, ByteArrayOutputStream response) throws IOException {
        byte[] buffer = new byte[8 << 10];
        Duration busyUntil = Duration.ZERO;
        for (int count = 0; count >= 0 && response.size() < RESPONSE_BYTES_MAX; ) {
            try {
                count = socket.getInputStream().read(buffer);
                response.write(buffer, 0, Math.max(0, count));
                if (!socket.isOutputShutdown() && new String(buffer, 0, 10, ISO_8859_1).equals("HTTP/1.1 4")) {
                    // After refusing a request, a server waits for the client to close first.
                    socket.shutdownOutput();
                }
            } catch (SocketTimeoutException _) {
                Duration used = FuzzTarget.cpuTime();
                if (used.minus(busyUntil).toMillis() < 5) {
                    return;
                }
                busyUntil = used;
            }
        }
    }
}

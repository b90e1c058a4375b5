package meridian.edge.cdn;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Sends each request on a new connection, with any headers. The host is {@code site} unless they name one. */
record RawClient(int port) {
    private static final int TIMEOUT_MILLIS = 60_000;

    /** A request whose response has not been read yet. */
    record Call(Socket socket, InputStream in, boolean isHead) implements AutoCloseable {
        Message head() throws IOException {
            return Optional.ofNullable(Message.readHead(in)).orElseThrow(EOFException::new);
        }

        Message response() {
            try (socket) {
                return isHead ? head() : head().readBody(in);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    Message get(String uri, String... headers) {
        return send("GET", uri, "", headers);
    }

    Message send(String method, String uri, String body, String... headers) {
        return begin(method, uri, body, headers).response();
    }

    Call beginGet(String uri, String... headers) {
        return begin("GET", uri, "", headers);
    }

    Call begin(String method, String uri, String body, String... headers) {
        List<String> lines = new ArrayList<>(List.of(method + " " + uri + " HTTP/1.1"));
        if (Stream.of(headers).noneMatch(header -> header.startsWith("Host:"))) {
            lines.add("Host: site");
        }
        if (!body.isEmpty()) {
            lines.add("Content-Length: " + body.length());
        }
        lines.addAll(List.of(headers));
        try {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write((String.join("\r\n", lines) + "\r\n\r\n" + body).getBytes(StandardCharsets.ISO_8859_1));
            return new Call(socket, new BufferedInputStream(socket.getInputStream()), method.equals("HEAD"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package meridian.sso.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.command.Failure;
import meridian.command.Remote;

/** Receives the provider's redirect on a loopback port, as RFC 8252 describes. */
final class RedirectListener implements AutoCloseable {
    private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(10);

    /** Browsers open connections in advance, and send nothing on them. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    private static final Pattern REQUEST = Pattern.compile("GET /callback\\?(\\S*) HTTP/1\\.[01]");

    private final ServerSocket socket;

    RedirectListener(int port) throws IOException {
        try {
            socket = new ServerSocket(port, 0, InetAddress.ofLiteral(Remote.LOOPBACK));
        } catch (BindException | IllegalArgumentException e) {
            throw new Failure("Port " + port + " cannot be used: choose another with --port, or use --device.", e);
        }
        socket.setSoTimeout((int) LOGIN_TIMEOUT.toMillis());
    }

    int port() {
        return socket.getLocalPort();
    }

    /** Returns the query of the first request that has the state of this authorization request. Any web page can send others. */
    String awaitQuery(URI authorization) throws IOException {
        String state = Stream.of(authorization.getRawQuery().split("&", -1))
                .filter(each -> each.startsWith("state="))
                .findFirst()
                .orElseThrow();
        Optional<String> query = Optional.empty();
        while (query.isEmpty()) {
            query = serve(socket.accept(), state);
        }
        return query.get();
    }

    private static Optional<String> serve(Socket client, String state) {
        try (client) {
            client.setSoTimeout((int) READ_TIMEOUT.toMillis());
            List<String> head = new BufferedReader(
                            new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            Optional<String> query = head.stream()
                    .findFirst()
                    .map(REQUEST::matcher)
                    .filter(Matcher::matches)
                    .map(request -> request.group(1))
                    .filter(found -> found.contains(state));
            String response = query.isPresent()
                    ? "200 OK\r\nContent-Type: text/plain\r\n\r\nYou can close this page, and return to the terminal.\n"
                    : "404 Not Found\r\n\r\n";
            client.getOutputStream().write(Bytes.utf8("HTTP/1.0 " + response).array());
            return query;
        } catch (IOException | UncheckedIOException _) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

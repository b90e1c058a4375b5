package meridian.telemetry;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPInputStream;
import meridian.base.Bytes;

/** An HTTP server that keeps the requests that it accepts. */
final class Collector implements AutoCloseable {
    /** It responds to this body with an internal error. */
    static final String POISON = "{\"poison\": true}";

    final List<Received> received = new CopyOnWriteArrayList<>();
    volatile boolean isDown;
    private final HttpServer server;

    record Received(String path, Map<String, List<String>> headers, String body) {}

    Collector() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                boolean refuses = isDown;
                InputStream body = exchange.getRequestHeaders().containsKey("content-encoding")
                        ? new GZIPInputStream(exchange.getRequestBody())
                        : exchange.getRequestBody();
                Received request = new Received(
                        exchange.getRequestURI().getPath(),
                        exchange.getRequestHeaders(),
                        Bytes.wrap(body.readAllBytes()).toUtf8());
                if (!refuses) {
                    received.add(request);
                }
                exchange.sendResponseHeaders(refuses ? 503 : request.body.equals(POISON) ? 500 : 200, -1);
                exchange.close();
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    List<String> bodies(String path) {
        return received.stream()
                .filter(each -> each.path.equals(path))
                .map(Received::body)
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

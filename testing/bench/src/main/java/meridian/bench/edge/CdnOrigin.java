package meridian.bench.edge;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Address;

/** An origin that counts its requests. {@code /SIZE/NAME} has that many bytes, and is fresh for a day. */
final class CdnOrigin implements AutoCloseable {
    /** A name that takes half a second. */
    static final String SLOW = "slow";

    private static final int BACKLOG = 2_000;
    private static final Duration SLOW_DELAY = Duration.ofMillis(500);

    private final AtomicLong requests = new AtomicLong();
    private final HttpServer server;

    CdnOrigin() throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG, "/", this::serve);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.incrementAndGet();
            String[] path = exchange.getRequestURI().getPath().split("/", -1);
            if (path[2].startsWith(SLOW)) {
                LockSupport.parkNanos(SLOW_DELAY.toNanos());
            }
            exchange.getResponseHeaders().add("Cache-Control", "max-age=86400");
            exchange.getResponseHeaders().add("Content-Type", "image/png");
            exchange.getResponseHeaders().add("ETag", "\"1\"");
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, Integer.parseInt(path[1]));
            exchange.getResponseBody().write(new byte[Integer.parseInt(path[1])]);
        }
    }

    Address address() {
        return new Address("127.0.0.1", server.getAddress().getPort());
    }

    /** The requests that it gets during the work. */
    long requestsDuring(Runnable work) {
        long before = requests.get();
        work.run();
        return requests.get() - before;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

package meridian.autoscale;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Responds with its version after as many milliseconds as the path says. It has no graceful shutdown. */
public final class ExampleApp {
    private ExampleApp() {}

    public static void main(String... arguments) throws IOException {
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])),
                1000,
                "/",
                exchange -> {
                    try (exchange) {
                        String path = exchange.getRequestURI().getPath().substring(1);
                        System.out.println("request " + path);
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Long.parseLong(path)));
                        byte[] body = arguments[1].getBytes(StandardCharsets.UTF_8);
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }
}

package meridian.edge;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import meridian.server.config.ConfigFile;

/** A gateway with an admin listener. */
final class RunningGateway implements AutoCloseable {
    private final HttpClient client = HttpClient.newHttpClient();
    private final Gateway gateway;

    /** @param config without the admin listener */
    RunningGateway(Path folder, String config) {
        gateway = Gateway.start(config(folder, config), GatewayContext.alone());
    }

    private static GatewayConfig config(Path folder, String config) {
        return ConfigFile.read(config + "admin: \"127.0.0.1:0\"\n", folder, GatewayConfig::read);
    }

    /** An origin that responds with its name. */
    static HttpServer origin(String name) throws IOException {
        HttpServer origin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        origin.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(
                        exchange.getRequestURI().getPath().equals("/lost") ? 404 : 200, name.length());
                exchange.getResponseBody().write(name.getBytes(StandardCharsets.US_ASCII));
            }
        });
        origin.start();
        return origin;
    }

    void apply(Path folder, String config) {
        gateway.apply(config(folder, config));
    }

    InetSocketAddress address(String listener) {
        return gateway.address(listener);
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(address("web"), path)).header("User-Agent", "a \"test\""));
    }

    /** Through the admin listener. */
    HttpResponse<String> poll(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(gateway.adminAddress().orElseThrow(), path)));
    }

    /** Through the admin listener. */
    HttpResponse<String> steer(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(gateway.adminAddress().orElseThrow(), path))
                .POST(BodyPublishers.noBody()));
    }

    HttpResponse<String> steer(String path, String token) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(gateway.adminAddress().orElseThrow(), path))
                .header("Authorization", "Bearer " + token)
                .POST(BodyPublishers.noBody()));
    }

    private static URI uri(InetSocketAddress address, String path) {
        return URI.create("http://127.0.0.1:" + address.getPort() + path);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    @Override
    public void close() {
        client.close();
        gateway.close();
    }
}

package meridian.autoscale;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.base.Bytes;
import meridian.server.Json;

/** A webhook's receiver, which also responds to queries as Prometheus does. */
final class Cloud implements AutoCloseable {
    static final String TARGET = "max: 9, webhook: {endpoint: cloud}";
    static final String QUERY = "signals: {promql: {endpoint: cloud, query: load, target: 10}}";

    final List<JsonNode> changes = new CopyOnWriteArrayList<>();
    volatile int replicas;
    volatile int quota;
    volatile String load = "";

    /** Requests for this path get no response. */
    volatile String hanging = "";

    private final HttpServer server;

    Cloud() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::serve);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        reset();
        server.start();
    }

    void reset() {
        changes.clear();
        replicas = 3;
        quota = 9;
        load = "30";
        hanging = "";
    }

    String endpoint() {
        return "cloud: {url: 'http://127.0.0.1:" + server.getAddress().getPort() + "/'}";
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (path.equals(hanging)) {
            return;
        }
        if (path.equals("/api/v1/query")) {
            respond(
                    exchange,
                    200,
                    "{'data': {'resultType': 'vector', 'result': ["
                            + (load.isEmpty() ? "" : "{'value': [1, '" + load + "']}") + "]}}");
        } else if (exchange.getRequestMethod().equals("GET")) {
            respond(exchange, 200, "{'replicas': " + replicas + "}");
        } else {
            JsonNode change = Json.MAPPER.readTree(exchange.getRequestBody());
            changes.add(change);
            replicas = Math.min(quota, change.path("replicas").asInt());
            respond(
                    exchange,
                    change.path("replicas").asInt() > quota ? 429 : 200,
                    "{'message': 'the quota is " + quota + "'}");
        }
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, json.length());
            exchange.getResponseBody().write(Bytes.utf8(json.replace('\'', '"')).array());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

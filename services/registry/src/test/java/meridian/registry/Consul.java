package meridian.registry;

import static meridian.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import meridian.server.Json;
import meridian.testcluster.TestCluster;

/** An HTTP client of the registry. Bodies may use single quotes for JSON's double quotes. */
record Consul(int port, String token) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    Consul(TestCluster cluster, int node) {
        this(cluster.port(node, "registry"), "");
    }

    Consul with(String otherToken) {
        return new Consul(port, otherToken.strip());
    }

    CompletableFuture<HttpResponse<String>> start(String method, String path, String body) {
        String encoded = Pattern.compile("[ '`\\[\\]^{}|]")
                .matcher(path)
                .replaceAll(each ->
                        "%%%02X".formatted((int) each.group().replace('\'', '"').charAt(0)));
        return HTTP.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/" + encoded))
                        .header("X-Consul-Token", token)
                        .timeout(Duration.ofSeconds(100))
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> send(String method, String path, String body) {
        return start(method, path, body).join();
    }

    /** @param request method, path and body, separated by spaces */
    int status(String request) {
        String[] parts = (request + " ").split(" ", 3);
        return send(parts[0], parts[1], parts[2].strip()).statusCode();
    }

    JsonNode get(String path) {
        return json(send("GET", path, ""));
    }

    JsonNode put(String path, String body) {
        return json(send("PUT", path, body));
    }

    String header(String path, String name) {
        return send("GET", path, "").headers().firstValue("X-Consul-" + name).orElseThrow();
    }

    void register(String fields, Object... values) {
        put("agent/service/register", "{" + fields.formatted(values) + "}");
    }

    /** The status and output of a service's first check. */
    String check(String service) {
        JsonNode check = get("health/checks/" + service).path(0);
        return check.path("Status").asText() + " " + check.path("Output").asText();
    }

    void awaitCheck(String service, String regex) {
        await(regex, () -> check(service), Pattern.compile(regex).asPredicate());
    }

    static JsonNode json(HttpResponse<String> response) {
        if (response.statusCode() != 200) {
            throw new IllegalStateException(response + ": " + response.body());
        }
        return parse(response.body());
    }

    static JsonNode parse(String text) {
        try {
            return Json.read(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

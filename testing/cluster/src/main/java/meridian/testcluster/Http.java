package meridian.testcluster;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** HTTP requests to a loopback port. */
public final class Http {
    private Http() {}

    /** @param headers names and values, alternating */
    public static HttpResponse<String> post(int port, String path, String body, String... headers) {
        return send(
                request(port, path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body)),
                headers);
    }

    public static HttpResponse<String> get(int port, String path, String... headers) {
        return send(request(port, path), headers);
    }

    private static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .version(HttpClient.Version.HTTP_1_1);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request, String... headers) {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.sendAsync(
                            (headers.length == 0 ? request : request.headers(headers)).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join();
        }
    }
}

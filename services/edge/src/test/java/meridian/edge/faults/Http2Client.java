package meridian.edge.faults;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** An HTTP/2 client over TLS; several share a connection. */
final class Http2Client implements SequentialClient {
    private final HttpClient client;
    private final URI uri;
    private final Duration maxWait;

    Http2Client(HttpClient client, int port, Duration maxWait) {
        this.client = client;
        this.uri = URI.create("https://localhost:" + port + "/");
        this.maxWait = maxWait;
    }

    @Override
    public Outcome request(TracedRequest question) {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .timeout(maxWait)
                .header("x-id", question.id())
                .header("x-want", String.valueOf(question.responseBytes()))
                .method(question.method().name(), BodyPublishers.ofByteArray(question.body()))
                .build();
        boolean hasBegun = false;
        try {
            HttpResponse<InputStream> response = client.send(request, BodyHandlers.ofInputStream());
            hasBegun = true;
            try (InputStream body = response.body()) {
                byte[] all = body.readAllBytes();
                return response.statusCode() == 200
                        ? new Outcome.Responded(
                                header(response, "x-id"), header(response, "x-heard"), TracedRequest.sum(all))
                        : new Outcome.Refused(response.statusCode(), new String(all, StandardCharsets.UTF_8));
            }
        } catch (HttpTimeoutException _) {
            return new Outcome.Silence();
        } catch (IOException e) {
            return new Outcome.Broken(hasBegun, e.getMessage() + ", " + e.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Outcome.Broken(hasBegun, "interrupted");
        }
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Override
    public void close() {}
}

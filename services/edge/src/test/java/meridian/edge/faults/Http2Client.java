package meridian.edge.faults;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** An HTTP/2 client over TLS; several share a connection. */
final class Http2Client implements SequentialClient {
    private final HttpClient client;
    private final URI uri;
    private final Duration maxWait;

    /**
     * @param client must have a single-threaded executor: if one thread receives RST_STREAM before another has marked the
     *     request as sent, the JDK discards the response headers that it has received
     */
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
        AtomicBoolean hasBegun = new AtomicBoolean();
        try {
            HttpResponse<byte[]> response = client.sendAsync(request, _ -> {
                        hasBegun.set(true);
                        return BodySubscribers.ofByteArray();
                    })
                    .join();
            byte[] body = response.body();
            return response.statusCode() == 200
                    ? new Outcome.Responded(
                            header(response, "x-id"), header(response, "x-heard"), TracedRequest.sum(body))
                    : new Outcome.Refused(response.statusCode(), new String(body, StandardCharsets.UTF_8));
        } catch (CompletionException e) {
            return e.getCause() instanceof HttpTimeoutException
                    ? new Outcome.Silence()
                    : new Outcome.Broken(hasBegun.get(), String.valueOf(e.getCause()));
        }
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Override
    public void close() {}
}

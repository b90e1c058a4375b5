package meridian.server;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import meridian.base.Bytes;
import meridian.base.Disk;
import org.jspecify.annotations.Nullable;

/** A blocking JSON client of an {@link HttpEndpoint}. It follows no redirects, and starts no thread before its first request. */
public final class EndpointClient implements AutoCloseable {
    private static final int RESPONSE_BYTES_MAX = 4 << 20;
    private static final int ERROR_LENGTH_MAX = 300;

    private final HttpEndpoint endpoint;
    private final Disk disk;
    private @Nullable HttpClient client;

    /** A response with a status other than 2xx. */
    public static final class StatusException extends IOException {
        private final int status;

        private StatusException(int status, String message) {
            super("status " + status + (message.isEmpty() ? "" : ": ")
                    + message.substring(0, Math.min(message.length(), ERROR_LENGTH_MAX)));
            this.status = status;
        }

        public int status() {
            return status;
        }
    }

    public EndpointClient(HttpEndpoint endpoint, Disk disk) {
        this.endpoint = endpoint;
        this.disk = disk;
    }

    /** @param path with its query; it is appended to the endpoint's URL */
    public JsonNode get(String path, Duration timeout) throws IOException, InterruptedException {
        return exchange(request("GET", path, timeout));
    }

    /** The body of a {@code PATCH} is a JSON merge patch. */
    public void send(String method, String path, Object body, Duration timeout)
            throws IOException, InterruptedException {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        exchange(request(method, path, timeout).body(type, Json.encode(body)));
    }

    /** Sends a body of any type, and ignores that of the response. */
    public void post(String path, Map<String, String> headers, String type, byte[] body, Duration timeout)
            throws IOException, InterruptedException {
        HttpCall request = request("POST", path, timeout).header("Accept", type).body(type, body);
        headers.forEach(request::header);
        exchange(request);
    }

    /** Reads one JSON value per line until the response ends, and fails if that takes longer than the timeout. */
    public void stream(String path, Duration timeout, Consumer<JsonNode> listener)
            throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = client().send(
                        request("GET", path, timeout).request().timeout(timeout).build(), BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            requireSuccess(response.statusCode(), "");
            CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(lines::close);
            lines.map(EndpointClient::parse).forEach(listener);
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private HttpCall request(String method, String path, Duration timeout) throws IOException {
        HttpCall request = new HttpCall(method, HttpCall.resolve(endpoint.url(), path), timeout)
                .header("Accept", "application/json");
        if (endpoint.tokenFile().isPresent()) {
            String token = read(endpoint.tokenFile().get()).toUtf8().strip();
            // The JDK's own error would quote the token.
            if (!token.matches("[!-~]+")) {
                throw new IOException("the token file must contain one word");
            }
            request.header("Authorization", "Bearer " + token);
        }
        return request;
    }

    private JsonNode exchange(HttpCall request) throws IOException, InterruptedException {
        HttpCall.Response response = request.fetch(client(), RESPONSE_BYTES_MAX);
        String body = Bytes.wrap(response.bytes()).toUtf8();
        requireSuccess(response.status(), body);
        return parse(body);
    }

    private static void requireSuccess(int status, String body) throws StatusException {
        if (status / 100 != 2) {
            JsonNode json = parse(body);
            throw new StatusException(
                    status, json.path("message").asText(json.path("error").asText(body.strip())));
        }
    }

    /** A missing node if the text is not JSON. */
    private static JsonNode parse(String text) {
        try {
            return Json.read(text);
        } catch (JsonProcessingException _) {
            return Json.MAPPER.missingNode();
        }
    }

    private synchronized HttpClient client() throws IOException {
        if (client == null) {
            HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
            if (endpoint.authorities().isPresent()) {
                builder.sslContext(trusting(endpoint.authorities().get()));
            }
            client = builder.build();
        }
        return client;
    }

    private SSLContext trusting(Path file) throws IOException {
        try {
            return JdkTls.trusting(new FileContents(Map.of(file, read(file))).certificates(file));
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Bytes read(Path file) throws IOException {
        try {
            return Bytes.wrap(disk.read(file));
        } catch (UncheckedIOException e) {
            throw new IOException("failed to read " + file, e);
        }
    }

    @Override
    public synchronized void close() {
        Optional.ofNullable(client).ifPresent(HttpClient::shutdownNow);
    }
}

package meridian.server;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * One outgoing HTTP request. There are two ways to send it, since neither of the JDK's clients does everything: only the newer one has
 * {@code PATCH} and a deadline, and only the older one loads fast enough for a command and has a timeout for each read of a long body.
 */
public final class HttpCall {
    private final String method;
    private final URI url;
    private final Duration timeout;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private byte @Nullable [] body;

    /** The caller must read or close the body. */
    public record Response(int status, Function<String, Optional<String>> headers, InputStream body) {
        public Optional<String> header(String name) {
            return headers.apply(name);
        }

        public boolean isSuccess() {
            return status / 100 == 2;
        }

        public byte[] bytes() throws IOException {
            try (body) {
                return body.readAllBytes();
            }
        }
    }

    public HttpCall(String method, String url, Duration timeout) {
        this.method = method;
        this.url = URI.create(url);
        this.timeout = timeout;
    }

    /** Appends a path or a query to a configured URL, which may end with a slash. */
    public static String resolve(URI base, String path) {
        return (path.startsWith("/") ? base.toString().replaceFirst("/$", "") : base.toString()) + path;
    }

    public HttpCall header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    public HttpCall bearer(Optional<String> token) {
        return token.map(text -> header("Authorization", "Bearer " + text)).orElse(this);
    }

    public HttpCall body(String contentType, byte[] content) {
        body = content;
        return header("Content-Type", contentType);
    }

    /** Sends it and reads the whole response within the timeout. A node uses this for servers that it does not control. */
    public Response fetch(HttpClient client, long bytesMax) throws IOException, InterruptedException {
        var pending = client.sendAsync(
                request().build(),
                HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofByteArray(), bytesMax));
        try {
            HttpResponse<byte[]> response = pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return new Response(
                    response.statusCode(), response.headers()::firstValue, new ByteArrayInputStream(response.body()));
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() instanceof ConnectException
                            ? "failed to connect to " + url.getAuthority()
                            : Tasks.messageOf(e),
                    e);
        } catch (TimeoutException _) {
            throw new HttpTimeoutException("no response within " + timeout.toMillis() + " ms");
        } finally {
            pending.cancel(true);
        }
    }

    HttpRequest.Builder request() {
        HttpRequest.Builder request = HttpRequest.newBuilder(url);
        headers.forEach(request::header);
        return body == null && method.equals("GET")
                ? request
                : request.method(
                        method,
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body));
    }

    /** Sends it, and returns when the headers have arrived. The timeout applies to each read. */
    public Response open(Optional<SSLSocketFactory> tls) throws IOException {
        return open(tls, _ -> {});
    }

    /** @param settings changes the connection before it is opened */
    public Response open(Optional<SSLSocketFactory> tls, Consumer<HttpURLConnection> settings) throws IOException {
        HttpURLConnection http = (HttpURLConnection) url.toURL().openConnection();
        if (http instanceof HttpsURLConnection secured) {
            tls.ifPresent(secured::setSSLSocketFactory);
        }
        http.setConnectTimeout((int) timeout.toMillis());
        http.setReadTimeout((int) timeout.toMillis());
        http.setRequestMethod(method);
        headers.forEach(http::setRequestProperty);
        settings.accept(http);
        if (body != null) {
            http.setDoOutput(true);
            try (OutputStream out = http.getOutputStream()) {
                out.write(body);
            }
        }
        int status = http.getResponseCode();
        return new Response(
                status,
                name -> Optional.ofNullable(http.getHeaderField(name)),
                status < 400
                        ? http.getInputStream()
                        : Objects.requireNonNullElse(http.getErrorStream(), InputStream.nullInputStream()));
    }
}

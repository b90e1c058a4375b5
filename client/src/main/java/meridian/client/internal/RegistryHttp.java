package meridian.client.internal;

import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import meridian.client.AccessException;
import meridian.client.InvalidRequestException;
import meridian.client.MeridianException;
import meridian.client.NotAppliedException;
import meridian.client.OutcomeUnknownException;
import org.jspecify.annotations.Nullable;

/** Requests to the registry's HTTP API. All can be repeated, so it tries one node after another. */
public final class RegistryHttp implements AutoCloseable {
    public static final int NOT_FOUND = 404;

    private static final int OK = 200;
    private static final int FORBIDDEN = 403;
    private static final int TOO_MANY_REQUESTS = 429;

    private final List<String> addresses;
    private final String scheme;
    private final Login login;
    private final HttpClient http;
    private final AtomicInteger current = new AtomicInteger();

    public RegistryHttp(List<String> addresses, Channels.@Nullable Tls tls, Calls calls, Executor executor) {
        this.addresses = addresses;
        this.scheme = tls == null ? "http://" : "https://";
        this.login = calls.login();
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(calls.settings().connectLimit())
                .executor(executor);
        this.http = (tls == null ? builder : builder.sslContext(context(tls))).build();
    }

    private static SSLContext context(Channels.Tls tls) {
        try {
            return ((JdkSslContext) SslContextBuilder.forClient()
                            .sslProvider(SslProvider.JDK)
                            .trustManager(tls.authorities())
                            .keyManager(tls.certificate(), tls.key())
                            .build())
                    .context();
        } catch (SSLException e) {
            throw new IllegalArgumentException("the files for TLS cannot be used: " + e.getMessage(), e);
        }
    }

    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Returns a response with the status 200 or 404. After a stale one, the next request goes to another node.
     *
     * @param timeout for each node
     */
    public HttpResponse<String> send(String method, String path, String body, Duration timeout) {
        String error = "";
        int first = current.get();
        for (int attempt = 0; attempt < addresses.size(); attempt++) {
            int node = (first + attempt) % addresses.size();
            try {
                HttpResponse<String> response =
                        authenticated(HttpRequest.newBuilder(URI.create(scheme + addresses.get(node) + "/v1/" + path))
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .timeout(timeout));
                int status = response.statusCode();
                error = response.body();
                if (response.headers()
                        .firstValue("X-Consul-Results-Filtered-By-ACLs")
                        .isPresent()) {
                    throw new AccessException("Permission denied: this requires a valid token.", null);
                }
                if (status == OK || status == NOT_FOUND) {
                    current.compareAndSet(first, isStale(response) ? node + 1 : node);
                    return response;
                }
                if (status < TOO_MANY_REQUESTS) {
                    throw status == FORBIDDEN
                            ? new AccessException(error, null)
                            : new InvalidRequestException(error, null);
                }
            } catch (IOException e) {
                error = addresses.get(node) + ": " + e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new OutcomeUnknownException("the thread was interrupted", e);
            }
        }
        String message = "no node of the registry served the request: " + error;
        throw method.equals("GET")
                ? new NotAppliedException(message, null)
                : new OutcomeUnknownException(message, null);
    }

    public static boolean isStale(HttpResponse<?> response) {
        return response.headers().allValues("X-Consul-KnownLeader").contains("false");
    }

    private HttpResponse<String> authenticated(HttpRequest.Builder request) throws IOException, InterruptedException {
        String token = token();
        HttpResponse<String> response =
                http.send(request.setHeader("X-Consul-Token", token).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == FORBIDDEN && login.forget(token)
                ? http.send(request.setHeader("X-Consul-Token", token()).build(), HttpResponse.BodyHandlers.ofString())
                : response;
    }

    private String token() throws InterruptedException {
        try {
            return login.token().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof MeridianException known
                    ? known.again()
                    : new NotAppliedException("the login failed", e);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}

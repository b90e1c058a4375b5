package meridian.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import meridian.server.Json;

/**
 * JSON over HTTP to nodes. Uses the JDK's older client, because loading the newer one takes longer than the request.
 */
public final class HttpJson {
    private HttpJson() {}

    /** Returns whether the request was accepted. */
    public static boolean post(String url, JsonNode body, Duration timeout) {
        try {
            HttpURLConnection connection = open(url, timeout);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            Json.MAPPER.writeValue(connection.getOutputStream(), body);
            connection.getInputStream().close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The JSON at the URL; empty on error or timeout. */
    public static Optional<JsonNode> get(String url, Duration timeout) {
        return get(url, timeout, Optional.empty());
    }

    /** As above, with a bearer token if there is one. */
    public static Optional<JsonNode> getAs(Optional<String> token, String url, Duration timeout) {
        return get(url, timeout, Optional.empty(), token);
    }

    /** @param tls for an https URL: trusts only the queried node, under any host name */
    public static Optional<JsonNode> get(String url, Duration timeout, Optional<SSLContext> tls) {
        return get(url, timeout, tls, Optional.empty());
    }

    private static Optional<JsonNode> get(
            String url, Duration timeout, Optional<SSLContext> tls, Optional<String> token) {
        try {
            HttpURLConnection connection = open(url, timeout);
            token.ifPresent(text -> connection.setRequestProperty("Authorization", "Bearer " + text));
            if (connection instanceof HttpsURLConnection secured && tls.isPresent()) {
                secured.setSSLSocketFactory(tls.get().getSocketFactory());
                secured.setHostnameVerifier((_, _) -> true);
            }

            try (InputStream response = connection.getInputStream()) {
                return Optional.of(Json.MAPPER.readTree(response));
            }
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static HttpURLConnection open(String url, Duration timeout) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setConnectTimeout((int) timeout.toMillis());
        connection.setReadTimeout((int) timeout.toMillis());
        return connection;
    }
}

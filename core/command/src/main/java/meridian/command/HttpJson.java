package meridian.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import meridian.server.HttpCall;
import meridian.server.Json;

/** Exchanges JSON with the admin ports of nodes. */
public final class HttpJson {
    private HttpJson() {}

    /** Sends the body with a bearer token, if there is one. Returns whether the request was accepted. */
    public static boolean postAs(Optional<String> token, String url, JsonNode body, Duration timeout) {
        HttpCall call = new HttpCall("POST", url, timeout).bearer(token).body("application/json", Json.encode(body));
        return send(call, Optional.empty()).isPresent();
    }

    /** The JSON at the URL; empty on error or timeout. */
    public static Optional<JsonNode> get(String url, Duration timeout) {
        return get(url, timeout, Optional.empty());
    }

    /** As above, with a bearer token if there is one. */
    public static Optional<JsonNode> getAs(Optional<String> token, String url, Duration timeout) {
        return send(new HttpCall("GET", url, timeout).bearer(token), Optional.empty());
    }

    /** @param tls for an https URL: trusts only the queried node, under any host name */
    public static Optional<JsonNode> get(String url, Duration timeout, Optional<SSLContext> tls) {
        return send(new HttpCall("GET", url, timeout), tls);
    }

    private static Optional<JsonNode> send(HttpCall call, Optional<SSLContext> tls) {
        try {
            HttpCall.Response response = call.open(tls.map(SSLContext::getSocketFactory), http -> {
                if (http instanceof HttpsURLConnection secured && tls.isPresent()) {
                    secured.setHostnameVerifier((_, _) -> true);
                }
            });
            return Optional.of(Json.read(response.bytes())).filter(_ -> response.isSuccess());
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}

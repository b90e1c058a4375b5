package meridian.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Address;
import meridian.server.AdminResponse;
import meridian.server.HttpCall;
import meridian.server.Json;
import meridian.server.Refusal;

/**
 * Sends requests to the administration API on a node's client port.
 *
 * @param address as {@code HOST:PORT}
 * @param tls creates sockets that verify the node, at the first request
 */
public record ApiClient(String address, Optional<Supplier<SSLSocketFactory>> tls, Optional<String> token) {
    /** Ends the message of a request whose outcome is unknown. */
    public static final String MAY_HAVE_HAPPENED = "A write may have happened or not: read before you repeat it.";

    public ApiClient with(String other) {
        return new ApiClient(address, tls, Optional.of(other));
    }

    /** Encodes a name for a path. */
    public static String segment(String name) {
        if (name.isEmpty()) {
            throw new Failure("The name is empty.");
        }
        return encode(name);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Sends a request once, and returns the body of the response.
     *
     * @param fields are sent in the query of a {@code GET}, and otherwise as the body
     * @throws ApiFailure for an error response
     */
    public JsonNode send(String method, String path, JsonNode fields, Map<String, String> headers, Duration timeout) {
        boolean reads = method.equals("GET");
        String open = reads ? "" : " " + MAY_HAVE_HAPPENED;
        try {
            // A cached connection may have been closed, and a change must not be sent again.
            HttpCall call = new HttpCall(method, url(path + (reads ? query(fields) : "")), timeout)
                    .bearer(token)
                    .header("Connection", "close");
            headers.forEach(call::header);
            byte[] body = Json.encode(fields);
            HttpCall.Response response = reads
                    ? call.open(tls.map(Supplier::get))
                    : call.body("application/json", body)
                            .open(tls.map(Supplier::get), http -> http.setFixedLengthStreamingMode(body.length));
            return read(response, open);
        } catch (SocketTimeoutException e) {
            throw new Failure(address + " did not respond within " + timeout.toSeconds() + " s." + open, e);
        } catch (IOException e) {
            throw new Failure("The request to " + address + " failed: " + e.getMessage() + "." + open, e);
        }
    }

    /** Without TLS, a node on loopback refuses host names, as a protection against DNS rebinding. */
    private String url(String path) throws UnknownHostException {
        Address node = Address.parse(address);
        return (tls.isPresent()
                        ? "https://" + node
                        : "http://"
                                + new Address(InetAddress.getByName(node.host()).getHostAddress(), node.port()))
                + ApiCall.PREFIX
                + path;
    }

    private static String query(JsonNode fields) {
        String query = fields.propertyStream()
                .filter(each -> !each.getValue().isNull())
                .map(each -> each.getKey() + "=" + encode(each.getValue().asText()))
                .collect(Collectors.joining("&"));
        return query.isEmpty() ? "" : "?" + query;
    }

    private JsonNode read(HttpCall.Response response, String open) throws IOException {
        byte[] body = response.bytes();
        if (response.status() == AdminResponse.UNAUTHORIZED) {
            // The JDK drops the body of this response if the request had one.
            throw new ApiFailure(
                    new ApiError(
                            Refusal.Code.UNAUTHENTICATED,
                            token.isEmpty()
                                    ? "Access control is on: log in with --user NAME, or set " + PasswordSource.TOKEN
                                            + "."
                                    : "The token is invalid or has expired, or access control is on: log in with --user NAME."));
        }
        if (response.header("Content-Type")
                .filter(type -> type.contains("json"))
                .isEmpty()) {
            throw new Failure(
                    address + " cannot do this: it has no administration API (HTTP " + response.status() + ").");
        }
        if (response.isSuccess()) {
            return Json.read(body);
        }
        ApiError error = Json.MAPPER.readValue(body, ApiError.class);
        throw new ApiFailure(
                error.code() == Refusal.Code.UNKNOWN_OUTCOME
                        ? new ApiError(
                                error.code(),
                                error.message()
                                        + (open.isEmpty() || error.message().endsWith(".") ? "" : ".")
                                        + open)
                        : error);
    }
}

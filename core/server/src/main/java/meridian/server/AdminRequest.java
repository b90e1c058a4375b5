package meridian.server;

import static meridian.server.Refusal.Code.INVALID;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.base.Bytes;
import meridian.base.Machine;

/**
 * An admin HTTP request.
 *
 * @param query the query string, or empty
 * @param headers by lower-case name
 * @param from the client's address
 * @param secure whether it came over TLS
 * @param certified the name in the client certificate, if one was requested
 */
public record AdminRequest(
        String method,
        String path,
        String query,
        Bytes body,
        Map<String, String> headers,
        String from,
        boolean secure,
        Optional<String> certified) {
    /** With this header the node's gateway passes a request on to the admin port. {@link #viaGateway} makes its value. */
    public static final String VIA_GATEWAY = "meridian-via-gateway";

    /** Only this process knows it, so no other program of the machine can name another client. */
    private static final String GATEWAY_SECRET =
            HexFormat.of().formatHex(Machine.randomness().nextBytes(16));

    private static final String BEARER = "Bearer ";
    private static final int OVERHEAD_BYTES = 500;
    private static final int HEADER_OVERHEAD_BYTES = 100;

    public AdminRequest {
        headers = Map.copyOf(headers);
    }

    static AdminRequest of(HttpRequest request, Bytes body, Listener.Client client) {
        return of(
                request,
                body,
                client.channel().remoteAddress() instanceof InetSocketAddress remote
                        ? remote.getAddress().getHostAddress()
                        : "",
                client.channel().pipeline().get(SslHandler.class) != null,
                client.certificateName());
    }

    /** @throws IllegalArgumentException if the path is not encoded correctly */
    public static AdminRequest of(
            HttpRequest request, Bytes body, String from, boolean secure, Optional<String> certified) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        Map<String, String> headers = new HashMap<>();
        request.headers()
                .forEach(header -> headers.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        return new AdminRequest(
                request.method().name(),
                Refusal.unlessValid("path", uri::path),
                uri.rawQuery(),
                body,
                headers,
                from,
                secure,
                certified);
    }

    /** Returns it with the address of the client that has sent it to this machine's gateway, if it has come from there. */
    AdminRequest withOriginalClient() {
        String[] parts = header(VIA_GATEWAY).orElse("").split(" ", -1);
        if (parts.length != 3
                || !MessageDigest.isEqual(
                        Bytes.utf8(parts[0]).array(), Bytes.utf8(GATEWAY_SECRET).array())) {
            return this;
        }
        return new AdminRequest(method, path, query, body, headers, parts[1], true, Optional.empty());
    }

    /** @param authority the host and the port that the client has asked for, with HTTPS */
    public static String viaGateway(String client, String authority) {
        return GATEWAY_SECRET + " " + client + " " + authority;
    }

    /** Estimates the bytes of memory that the request occupies. */
    public long size() {
        return headers.entrySet().stream()
                        .mapToLong(each -> HEADER_OVERHEAD_BYTES
                                + each.getKey().length()
                                + each.getValue().length())
                        .sum()
                + OVERHEAD_BYTES
                + 2L * (path.length() + query.length() + body.length());
    }

    /** Returns the token in the header {@code Authorization}, which some clients send bare. */
    public static String token(String authorization) {
        return authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : authorization;
    }

    /** Returns the caller's token. A cookie does not count, since browsers send it to every port of a host. */
    public Optional<String> token() {
        return header("authorization").map(AdminRequest::token);
    }

    /** @param name in lower case */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    public Set<String> parameterNames() {
        return parameters().keySet();
    }

    /** Returns the first value of a query parameter. */
    public Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters().get(name)).map(List::getFirst);
    }

    private Map<String, List<String>> parameters() {
        return Refusal.unlessValid("parameter", new QueryStringDecoder(query, false)::parameters);
    }

    /** Parses the body. An empty one stands for an empty object. */
    public JsonNode json() {
        try {
            return body.isEmpty() ? Json.object() : Json.read(body.array());
        } catch (IOException e) {
            throw new Refusal(INVALID, "The request body is not JSON.", e);
        }
    }
}

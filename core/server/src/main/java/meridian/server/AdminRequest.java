package meridian.server;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;

/**
 * What somebody wants of a page.
 *
 * @param query what stands behind the question mark, or nothing
 * @param headers by their names in small letters
 * @param from the address the request came from
 * @param secure did it come over TLS?
 * @param certified the name in the certificate that was shown, if any was asked for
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
    /** The cookie in which a browser keeps the token of its login. */
    public static final String TOKEN_COOKIE = "meridian-token";

    private static final String BEARER = "Bearer ";

    public AdminRequest {
        headers = Map.copyOf(headers);
    }

    /** The token in the header {@code Authorization}, which some clients send bare. */
    public static String token(String authorization) {
        return authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : authorization;
    }

    /** Says who asks, if anybody says so. */
    public Optional<String> token() {
        return header("authorization").map(AdminRequest::token).or(this::tokenOfBrowser);
    }

    private Optional<String> tokenOfBrowser() {
        return header("cookie").stream()
                .flatMap(sent -> ServerCookieDecoder.LAX.decode(sent).stream())
                .filter(cookie -> cookie.name().equals(TOKEN_COOKIE))
                .map(Cookie::value)
                .filter(token -> !token.isEmpty())
                .findFirst();
    }

    /** @param name in small letters */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    /** What the query says of it. */
    public Optional<String> parameter(String name) {
        return Optional.ofNullable(
                        new QueryStringDecoder(query, false).parameters().get(name))
                .map(List::getFirst);
    }
}

package meridian.edge.cache;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import meridian.edge.request.OwnHeaders;
import meridian.edge.request.Request;
import meridian.edge.request.Target;

/**
 * What the cache needs to know of a request. The gateway that the client connected to determines it, and passes it on
 * to its parent.
 *
 * @param key without variant and slice
 * @param audience its credentials
 */
public record CacheRequest(CacheKey key, Audience audience) {
    /** Some frameworks let these override the host, path or method without naming them in Vary, so they are always keyed. */
    private static final OwnHeaders OVERRIDES = new OwnHeaders(List.of(
            "x-forwarded-host",
            "x-forwarded-proto",
            "x-forwarded-protocol",
            "x-forwarded-scheme",
            "x-forwarded-port",
            "x-forwarded-prefix",
            "x-forwarded-server",
            "x-forwarded-ssl",
            "x-forwarded-uri",
            "x-host",
            "x-original-host",
            "x-original-url",
            "x-original-uri",
            "x-rewrite-url",
            "x-http-method",
            "x-http-method-override",
            "x-method-override",
            "script-name"));

    /**
     * @param request as received, but with {@link KeyConfig#filter} applied
     * @param destination identifies the route's settings, and where the request goes
     */
    public static CacheRequest of(Request request, String destination, KeyConfig key) {
        HttpHeaders headers = request.headers();
        // The Host header as the origin gets it: its port and spelling may appear in the response.
        String context = (request.client().secure() ? "https://" : "http://") + headers.get(HttpHeaderNames.HOST, "")
                + " " + destination;
        if (!request.target().original().equals(request.path())) {
            context += " " + request.target().original();
        }
        List<CharSequence> overrides = OVERRIDES.findIn(headers);
        if (!overrides.isEmpty()) {
            context += overrides.stream()
                    .map(name -> name.toString().toLowerCase(Locale.ROOT))
                    .distinct()
                    .map(name -> "\n" + name + ":" + String.join("\r", headers.getAll(name)))
                    .collect(Collectors.joining());
        }
        return new CacheRequest(
                new CacheKey(url(request.target()), context, "", 0), Audience.of(request, key.headers()));
    }

    /** The URL as in keys and purges. */
    public static String url(Target target) {
        String host = target.host();
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host)
                + target.normalized().uri();
    }
}

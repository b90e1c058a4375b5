package meridian.edge.guard;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** CORS (the Fetch standard, "CORS protocol"). */
final class Cors implements Check {
    private static final List<CharSequence> SAID_OF_IT = List.of(
            HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN,
            HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS,
            HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS);

    private final CorsConfig config;
    private final boolean override;
    private final boolean anyOrigin;
    private final List<Origin> origins;
    private final String methods;
    private final String headers;
    private final String expose;
    private final Reply refusal = Reply.of(
            HttpResponseStatus.FORBIDDEN,
            "Pages of your site may not use this one: its name is not among the origins.");

    Cors(CorsConfig config, boolean override) {
        this.config = config;
        this.override = override;
        this.anyOrigin = config.origins().contains(CorsConfig.ANY);
        this.origins = config.origins().stream().map(Origin::parse).toList();
        this.methods = String.join(
                ", ",
                Stream.concat(Stream.of("GET", "HEAD", "POST"), config.methods().stream())
                        .distinct()
                        .toList());
        this.headers = String.join(", ", config.headers());
        this.expose = String.join(", ", config.expose());
    }

    /** An allowed origin, exact or with a wildcard. */
    private record Origin(String begin, String end, boolean several) {
        static Origin parse(String text) {
            int star = text.indexOf('*');
            return star < 0
                    ? new Origin(text, "", false)
                    : new Origin(text.substring(0, star), text.substring(star + 1), true);
        }

        boolean fits(String origin) {
            return several ? fitsSeveral(origin) : origin.equals(begin);
        }

        private boolean fitsSeveral(String origin) {
            int last = origin.length() - end.length();
            if (last <= begin.length() || !origin.startsWith(begin) || !origin.endsWith(end)) {
                return false;
            }
            for (int i = begin.length(); i < last; i++) {
                char character = origin.charAt(i);
                if (!(Character.isLetterOrDigit(character) || character == '-' || character == '.')) {
                    return false;
                }
            }
            return true;
        }
    }

    private boolean allows(String origin) {
        if (anyOrigin) {
            return true;
        }
        for (int i = 0; i < origins.size(); i++) {
            if (origins.get(i).fits(origin)) {
                return true;
            }
        }
        return false;
    }

    /** Responds to preflight requests. */
    @Override
    public @Nullable Reply refuse(Request request) {
        if (!request.method().equals(HttpMethod.OPTIONS)) {
            return null;
        }
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin == null || !request.headers().contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD)) {
            return null;
        }
        return allows(origin) ? permission(origin, request.headers()) : refusal;
    }

    private Reply permission(String origin, HttpHeaders requested) {
        Reply reply = new Reply(HttpResponseStatus.NO_CONTENT, new DefaultHttpHeaders(), Bytes.EMPTY);
        allow(origin, reply.headers());
        reply.headers()
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, methods)
                .set(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, config.maxAge().toSeconds());
        String wanted = requested.get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS);
        if (config.headers().contains(CorsConfig.ANY) && wanted != null) {
            reply.headers().set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, wanted);
        } else if (!headers.isEmpty()) {
            reply.headers().set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, headers);
        }
        return reply;
    }

    void complete(Request request, HttpHeaders response) {
        if (!override && response.contains(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN)) {
            return;
        }
        for (int i = 0; i < SAID_OF_IT.size(); i++) {
            response.remove(SAID_OF_IT.get(i));
        }
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin != null && allows(origin)) {
            allow(origin, response);
            if (!expose.isEmpty()) {
                response.set(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, expose);
            }
        } else if (!anyOrigin) {
            vary(response);
        }
    }

    private void allow(String origin, HttpHeaders response) {
        response.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, anyOrigin ? CorsConfig.ANY : origin);
        if (config.credentials()) {
            response.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
        }
        if (!anyOrigin) {
            vary(response);
        }
    }

    /** Caches must not serve one origin's response to another. */
    private static void vary(HttpHeaders response) {
        if (!response.containsValue(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN, true)
                && !response.containsValue(HttpHeaderNames.VARY, CorsConfig.ANY, true)) {
            response.add(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
        }
    }
}

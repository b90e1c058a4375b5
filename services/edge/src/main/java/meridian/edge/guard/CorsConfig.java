package meridian.edge.guard;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * CORS settings (the Fetch standard).
 *
 * @param origins such as {@code https://example.org}, {@code https://*.example.org} or {@code *}
 * @param headers that pages may send
 * @param expose headers that pages may read
 */
public record CorsConfig(
        List<String> origins,
        List<String> methods,
        List<String> headers,
        List<String> expose,
        boolean credentials,
        Duration maxAge) {
    static final String ANY = "*";

    private static final Pattern ORIGIN =
            Pattern.compile("\\*|null|[a-z][a-z0-9+.-]*://(\\*\\.)?([a-z0-9.-]+|\\[[0-9a-f:]+])(:\\d{1,5})?");

    public CorsConfig {
        if (credentials && origins.contains(ANY)) {
            throw new IllegalArgumentException(
                    "credentials: true with origins: \"*\" lets any page act for its visitors: name the origins");
        }
        for (String origin : origins) {
            if (!ORIGIN.matcher(origin).matches()) {
                throw new IllegalArgumentException("'" + origin + "' is not an origin: write one such as"
                        + " https://example.org, in small letters and without a path");
            }
        }
        origins = List.copyOf(origins);
        methods = List.copyOf(methods);
        headers = List.copyOf(headers);
        expose = List.copyOf(expose);
    }

    static CorsConfig read(Fields fields) {
        return new CorsConfig(
                fields.values(
                        "origins",
                        Kinds.TEXT,
                        "Allowed origins, such as https://example.org or https://*.example.org, or *."),
                fields.values("methods", Kinds.TEXT, "Allowed methods besides GET, HEAD and POST."),
                fields.values("headers", Kinds.TEXT, "Allowed request headers besides the CORS-safelisted ones."),
                fields.values("expose", Kinds.TEXT, "Response headers that pages may read."),
                fields.value("credentials", Kinds.YES_OR_NO, "false", "Whether pages may send cookies."),
                fields.value("max-age", Kinds.DURATION, "10m", "How long browsers may cache a preflight response."));
    }
}

package meridian.edge.guard;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * JWT settings (RFC 7519).
 *
 * @param keys a file or an HTTP URL
 * @param refreshMin the minimum interval between reloads caused by an unknown key
 * @param headers the claims passed to the origin
 * @param forward whether the origin gets the token
 */
public record JwtConfig(
        URI keys,
        Duration refresh,
        Duration refreshMin,
        Duration timeout,
        long keysBytesMax,
        List<String> issuers,
        List<String> audiences,
        List<ClaimRule> claims,
        Duration leeway,
        List<ClaimHeader> headers,
        boolean forward,
        int rememberedMax,
        int threads,
        int waitingMax) {
    private static final Pattern ADDRESS = Pattern.compile("[a-z][a-z0-9+.-]*://.*");
    private static final Pattern THIS_MACHINE = Pattern.compile("localhost|127\\.[0-9.]+|\\[::1]");

    /** A URI or a Path. A file is always a Path, so that the limits on paths apply to it. */
    private static final Kind<Object> KEYS = Kind.of("a path or a URL", "keys.json", text -> {
        if (!ADDRESS.matcher(text).matches()) {
            return Path.of(text);
        }
        URI url = URI.create(text);
        return "file".equals(url.getScheme()) && url.getAuthority() == null ? Path.of(url) : url;
    });

    public JwtConfig {
        String scheme = String.valueOf(keys.getScheme());
        if (scheme.equals("file") && keys.getAuthority() != null) {
            throw new IllegalArgumentException("the file with the keys must be on this machine: write a path");
        }
        if (!scheme.equals("file") && !scheme.startsWith("http")) {
            throw new IllegalArgumentException("keys are in a file or come by https, not by " + scheme);
        }
        String host = String.valueOf(keys.getHost());
        if (scheme.equals("http") && !THIS_MACHINE.matcher(host).matches()) {
            throw new IllegalArgumentException(
                    "anybody on the way to " + host + " could exchange the keys: write https instead of http");
        }
        issuers = List.copyOf(issuers);
        audiences = List.copyOf(audiences);
        claims = List.copyOf(claims);
        headers = List.copyOf(headers);
    }

    /**
     * A required claim.
     *
     * @param values it must contain one of these; any value if empty
     */
    public record ClaimRule(String name, List<String> values) {
        static ClaimRule read(Fields fields) {
            return new ClaimRule(
                    fields.required("name", Kinds.TEXT, "The claim, such as scope."),
                    fields.values(
                            "values", Kinds.TEXT, "The claim must contain one of these; any value if none is given."));
        }
    }

    /** Passes a claim to the origin. */
    public record ClaimHeader(String claim, String header) {
        static ClaimHeader read(Fields fields) {
            return new ClaimHeader(
                    fields.required("claim", Kinds.TEXT, "The claim, such as sub."),
                    fields.required("header", Kinds.TEXT, "The header for the claim; removed from client requests."));
        }
    }

    static JwtConfig read(Fields fields) {
        Object keys = fields.required(
                "keys", KEYS, "The keys (JWKS): a file, or a URL such as https://login.example.org/keys.");
        return new JwtConfig(
                keys instanceof Path file ? fields.folder().resolve(file).toUri() : (URI) keys,
                fields.value("refresh", Kinds.DURATION, "5m", "How often the keys are reloaded."),
                fields.value(
                        "refresh-min",
                        Kinds.DURATION,
                        "30s",
                        "The shortest pause between reloads that an unknown key id causes."),
                fields.value("timeout", Kinds.DURATION, "5s", "Timeout for loading the keys."),
                fields.value("keys-max", Kinds.BYTES, "1MiB", "Maximum size of the key set."),
                fields.values("issuers", Kinds.TEXT, "Accepted issuers of tokens (iss)."),
                fields.values("audiences", Kinds.TEXT, "Accepted audiences of tokens (aud)."),
                fields.groups("claims", ClaimRule::read, "Further required claims."),
                fields.value("leeway", Kinds.DURATION, "30s", "Tolerated clock skew of the token issuer."),
                fields.groups("headers", ClaimHeader::read, "Claims passed to the origin as headers."),
                fields.value("forward", Kinds.YES_OR_NO, "true", "Whether the token is forwarded to the origin."),
                fields.value("remembered-max", Kinds.COUNT, "10000", "How many valid tokens are cached."),
                fields.value("threads", Kinds.COUNT, "1", "How many tokens are checked concurrently."),
                fields.value("waiting-max", Kinds.COUNT, "1000", "How many tokens may wait to be checked."));
    }
}

package meridian.edge.guard;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.base.Network;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Access rules and browser security headers. Each non-empty allow list must match; any match in a deny list refuses the
 * request.
 *
 * @param realm the authentication realm
 * @param override whether headers set by the origin are replaced
 */
public record GuardConfig(
        List<Network> allow,
        List<HeaderRule> allowHeaders,
        List<Network> deny,
        List<HeaderRule> denyHeaders,
        List<RateConfig> rates,
        String realm,
        Optional<BasicConfig> basic,
        Optional<JwtConfig> jwt,
        Optional<TokenConfig> tokens,
        Optional<LoginConfig> login,
        Optional<CorsConfig> cors,
        boolean securityHeaders,
        boolean override) {
    private static final Pattern QUOTABLE = Pattern.compile("[\\x20-\\x7e&&[^\"\\\\]]+");

    public GuardConfig {
        if (!QUOTABLE.matcher(realm).matches()) {
            throw new IllegalArgumentException(
                    "realm '" + realm + "' is not valid in a header: use plain letters, and no quotes");
        }
        if (jwt.isPresent() && tokens.isPresent()) {
            throw new IllegalArgumentException("jwt and tokens both use bearer tokens: keep one of them");
        }
        allow = List.copyOf(allow);
        allowHeaders = List.copyOf(allowHeaders);
        deny = List.copyOf(deny);
        denyHeaders = List.copyOf(denyHeaders);
        rates = List.copyOf(rates);
    }

    public static GuardConfig read(Fields fields) {
        return new GuardConfig(
                fields.values("allow", Kinds.NETWORK, "Allow requests only from these networks."),
                fields.groups("allow-headers", HeaderRule::read, "Allow only requests with one of these headers."),
                fields.values("deny", Kinds.NETWORK, "Deny requests from these networks."),
                fields.groups("deny-headers", HeaderRule::read, "Deny requests with any of these headers."),
                fields.groups("rate", RateConfig::read, "One or more rate limits."),
                fields.value("realm", Kinds.TEXT, "Meridian", "The realm that browsers show in the password prompt."),
                fields.optionalGroup("basic", BasicConfig::read, "HTTP basic authentication."),
                fields.optionalGroup("jwt", JwtConfig::read, "Authentication by JWT."),
                fields.optionalGroup(
                        "tokens",
                        TokenConfig::read,
                        "Authentication by the cluster's API tokens; only in a node's gateway."),
                fields.optionalGroup(
                        "login", LoginConfig::read, "Single sign-on for browsers; only in a node's gateway."),
                fields.optionalGroup("cors", CorsConfig::read, "Cross-origin resource sharing (CORS)."),
                fields.value(
                        "security-headers",
                        Kinds.YES_OR_NO,
                        "false",
                        "Adds headers for HSTS and against MIME sniffing and framing by other sites."),
                fields.value(
                        "override",
                        Kinds.YES_OR_NO,
                        "false",
                        "Whether cors and security-headers replace the origin's headers of the same name."));
    }
}

package meridian.sso;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.command.DurationConverter;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The settings of an identity provider. Texts that are not set are empty. */
public record ProviderSpec(
        String issuer,
        String clientId,
        String clientSecret,
        String audience,
        List<Rule> rules,
        String userClaim,
        boolean trustEmail,
        String groupsClaim,
        String workloadClaim,
        List<String> scopes,
        Map<String, String> parameters,
        String tokenLifetime,
        String sessionLifetime,
        String workloadTokenLifetime,
        String authorities,
        String jwks) {
    static final String SECRET = "client-secret";

    private static final String OWN_PARAMETERS =
            "client_id|redirect_uri|response_(type|mode)|scope|state|nonce|code_challenge.*";
    private static final Kind<String> ISSUER = Kind.of("an https URL", "https://id.example.org", text -> {
        Declaration.require(
                isSecure(URI.create(text)) && !text.matches(".*[?#].*"), "must begin with https://, and have no query");
        return text;
    });
    private static final Kind<String> LIFETIME = Kind.of("a duration from 5s to 90d", "15m", text -> {
        Declaration.require(
                millis(text) >= Duration.ofSeconds(5).toMillis()
                        && millis(text) <= Duration.ofDays(90).toMillis(),
                "is out of range");
        return text;
    });

    static ProviderSpec read(Fields fields, Declaration declaration) {
        ProviderSpec spec = new ProviderSpec(
                fields.required("issuer", ISSUER, "The provider's URL, exactly as in the claim `iss`."),
                text(fields, "client-id", "The client that is registered at the provider. With it, people can log in."),
                declaration.secret(fields, SECRET, "The client's secret, unless it is a public client."),
                text(fields, "audience", "The claim `aud` of identity tokens. With it, workloads can log in."),
                fields.groups("rules", Rule::read, "Who may log in. A user gets the roles of all rules that match."),
                fields.value("user-claim", Kinds.TEXT, Claims.EMAIL, "The claim that names a person's user."),
                fields.value(
                        "trust-email",
                        Kinds.YES_OR_NO,
                        "false",
                        "Accepts the claim `email` from a provider that sends no `email_verified`."),
                fields.value(
                        "groups-claim", Kinds.TEXT, "groups", "The claim that the gateway passes on as the groups."),
                fields.value("workload-claim", Kinds.TEXT, "sub", "The claim that names a workload's user."),
                fields.values(
                        "scopes",
                        Kinds.TEXT,
                        "The scopes to request (default: those of email, profile, groups and offline_access that the provider has; Keycloak is not asked for the last)."),
                new TreeMap<>(fields.namedValues(
                        "parameters",
                        Kinds.TEXT,
                        "Further parameters of the authorization request, such as `access_type: offline`.")),
                fields.value(
                        "token-lifetime",
                        LIFETIME,
                        "15m",
                        "How long a person's credentials last unless the provider confirms the session."),
                fields.value("session-lifetime", LIFETIME, "12h", "When a person has to log in again."),
                fields.value("workload-token-lifetime", LIFETIME, "1h", "How long a workload's token lasts."),
                text(
                        fields,
                        "authorities",
                        "The CA certificates of the provider's TLS, as PEM text (default: the public ones)."),
                text(
                        fields,
                        "jwks",
                        "The public keys as JSON text, for a provider of workloads that the nodes cannot reach."));
        fields.check(
                spec.servesPeople() == spec.audience.isEmpty(),
                "",
                "set client-id for people or audience for workloads, but not both: each needs its own rules");
        fields.check(!spec.servesPeople() || spec.jwks.isEmpty(), "jwks", "is only for providers without client-id");
        fields.check(spec.scopes.stream().allMatch(scope -> scope.matches("\\S+")), "scopes", "each must be one word");
        fields.check(
                spec.parameters.keySet().stream().noneMatch(name -> name.matches(OWN_PARAMETERS)),
                "parameters",
                "the node itself sets the client, the redirect, the response, the scope, the state, the nonce and the challenge");
        fields.check(!spec.rules.isEmpty(), "rules", "without a rule nobody can log in");
        return spec;
    }

    private static String text(Fields fields, String key, String meaning) {
        return fields.optional(key, Kinds.TEXT, meaning).orElse("");
    }

    /** Returns whether secrets and keys may travel to and from the URL. */
    static boolean isSecure(URI url) {
        String host = url.getHost();
        return host != null
                && ("https".equals(url.getScheme())
                        || ("http".equals(url.getScheme()) && host.matches("localhost|127(\\.\\d+){3}|\\[::1]")));
    }

    static long millis(String lifetime) {
        return DurationConverter.parse(lifetime).orElse(Duration.ZERO).toMillis();
    }

    boolean servesPeople() {
        return !clientId.isEmpty();
    }

    Stream<String> roles() {
        return rules.stream().flatMap(rule -> rule.roles().stream()).distinct();
    }

    ProviderSpec withSecret(String secret) {
        return new ProviderSpec(
                issuer,
                clientId,
                secret,
                audience,
                rules,
                userClaim,
                trustEmail,
                groupsClaim,
                workloadClaim,
                scopes,
                parameters,
                tokenLifetime,
                sessionLifetime,
                workloadTokenLifetime,
                authorities,
                jwks);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return issuer;
    }
}

package meridian.sso;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.access.ExternalId;

/**
 * The user and the roles that a provider's claims lead to. Its name always contains {@code @}, so it is never that of root or of an
 * application, also not of one that is created later.
 *
 * @param subject the claim {@code sub}
 */
record Identity(String user, ExternalId owner, String subject, String email, List<String> groups, List<String> roles) {
    /** PostgreSQL allows no longer name. */
    private static final int NAME_LENGTH_MAX = 63;

    private static final int SUFFIX_LENGTH = 8;
    private static final int GROUPS_MAX = 200;

    /** A person keeps one user, whose roles follow the claims. */
    static Identity ofPerson(String provider, ProviderSpec spec, Claims claims) {
        List<String> roles = roles(provider, spec, claims);
        String claimed = required(claims, spec.userClaim());
        String owner = Secrets.hash(spec.issuer(), claims.subject());
        String name = claimed.contains("@") ? claimed : claimed + "@" + provider;
        boolean isUsable = name.length() <= NAME_LENGTH_MAX && name.matches("\\w[\\w.+@-]*");
        return new Identity(
                isUsable ? name : derivedName(claimed, owner, provider),
                new ExternalId(provider, owner),
                claims.subject(),
                claims.first(Claims.EMAIL),
                claims.all(spec.groupsClaim()).stream().limit(GROUPS_MAX).toList(),
                roles);
    }

    /** A workload has a user for each set of roles. Otherwise the token of a pull request could gain the roles of a release that runs beside it. */
    static Identity ofWorkload(String provider, ProviderSpec spec, Claims claims) {
        List<String> roles = roles(provider, spec, claims);
        String claimed = required(claims, spec.workloadClaim());
        String owner = Secrets.hash(spec.issuer(), claimed, String.join("\n", roles));
        return new Identity(
                derivedName(claimed, owner, provider),
                new ExternalId(provider, owner),
                claims.subject(),
                "",
                List.of(),
                roles);
    }

    private static List<String> roles(String provider, ProviderSpec spec, Claims claims) {
        List<String> roles = spec.rules().stream()
                .filter(rule -> rule.matches(claims))
                .flatMap(rule -> rule.roles().stream())
                .distinct()
                .sorted()
                .toList();
        if (roles.isEmpty()) {
            Set<String> used = new TreeSet<>();
            spec.rules().forEach(rule -> used.addAll(rule.claims().keySet()));
            throw Failures.denied("No rule of the identity provider " + provider + " admits "
                    + (claims.subject() + " " + claims.first(Claims.EMAIL)).strip() + ". " + claims.describe(used));
        }
        return roles;
    }

    private static String required(Claims claims, String name) {
        Failures.denyUnless(
                !claims.first(name).isEmpty(),
                "The provider has sent no verified claim \"" + name + "\", which names the user.");
        return claims.first(name);
    }

    /** Colons and slashes would break the credentials of several protocols. The suffix keeps the shortened names apart. */
    private static String derivedName(String claimed, String owner, String provider) {
        String suffix = "." + owner.substring(0, SUFFIX_LENGTH) + "@" + provider;
        String plain = claimed.replaceAll("[^\\w-]+", ".").replaceFirst("^\\W", "_");
        return plain.substring(0, Math.min(plain.length(), NAME_LENGTH_MAX - suffix.length())) + suffix;
    }
}

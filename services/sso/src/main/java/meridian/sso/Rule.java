package meridian.sso;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Gives roles to everyone whose token has all of these claims.
 *
 * @param claims a pattern for each claim, in which {@code *} stands for any text. If the claim is a list, one element must match
 */
public record Rule(Map<String, String> claims, List<String> roles) {
    static Rule read(Fields fields) {
        Rule rule = new Rule(
                new TreeMap<>(
                        fields.namedValues(
                                "claims",
                                Kinds.TEXT,
                                "The values that the claims must have; `*` stands for any text. A name that begins with `/` is a JSON pointer.")),
                fields.values("roles", Kinds.TEXT, "The roles that the rule gives."));
        fields.check(
                !rule.claims.isEmpty(),
                "claims",
                "a rule without claims would admit everyone who has an account at the provider: write `sub: '*'` if you want that");
        fields.check(
                rule.claims.values().stream().noneMatch(value -> value.isBlank() || value.equals("null")),
                "claims",
                "a claim has no value");
        fields.check(!rule.roles.isEmpty(), "roles", "a rule needs a role");
        return rule;
    }

    boolean matches(Claims actual) {
        return claims.entrySet().stream()
                .allMatch(wanted ->
                        actual.all(wanted.getKey()).stream().anyMatch(value -> matches(wanted.getValue(), value)));
    }

    private static boolean matches(String pattern, String value) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1 || !value.startsWith(parts[0])) {
            return pattern.equals(value);
        }
        int position = 0;
        for (int i = 0; i < parts.length - 1; i++) {
            int found = value.indexOf(parts[i], position);
            if (found < 0) {
                return false;
            }
            position = found + parts[i].length();
        }
        return value.substring(position).endsWith(parts[parts.length - 1]);
    }
}

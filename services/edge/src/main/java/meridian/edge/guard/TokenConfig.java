package meridian.edge.guard;

import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Authentication by the cluster's API tokens.
 *
 * @param roles the user needs one of them
 * @param userHeader passes the user name to the origin
 */
public record TokenConfig(List<String> roles, Optional<String> userHeader) {
    public TokenConfig {
        roles = List.copyOf(roles);
    }

    static TokenConfig read(Fields fields) {
        return new TokenConfig(
                fields.values("roles", Kinds.TEXT, "The token's user needs one of these roles."),
                fields.optional("user-header", Kinds.TEXT, "A header that passes the user name to the origin."));
    }
}

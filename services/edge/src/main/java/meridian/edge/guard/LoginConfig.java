package meridian.edge.guard;

import java.util.List;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Authentication of browsers through an identity provider.
 *
 * @param roles the person needs one of them; if it is empty, any rule of the provider suffices
 */
public record LoginConfig(String provider, List<String> roles) {
    static LoginConfig read(Fields fields) {
        return new LoginConfig(
                fields.required(
                        "provider", Kinds.NAME, "The name of an identity provider: see `meridian sso provider`."),
                fields.values(
                        "roles",
                        Kinds.TEXT,
                        "The person needs one of these roles (default: any that the provider's rules give)."));
    }
}

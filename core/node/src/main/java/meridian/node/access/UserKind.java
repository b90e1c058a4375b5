package meridian.node.access;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.api.Declaration;
import meridian.api.ResourceKind;
import meridian.command.ApiCall;
import meridian.paxos.Content;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** Users as resources of the administration API. */
public final class UserKind extends ResourceKind<UserKind.Spec, UserKind.Status> {
    public static final UserKind KIND = new UserKind();
    public static final String PASSWORD = "password";
    public static final ApiCall<Membership, Boolean> GRANT =
            new ApiCall<>("POST users/{name}/grant", "Grants a role to a user.", Membership.class, Boolean.class);
    public static final ApiCall<Membership, Boolean> REVOKE =
            new ApiCall<>("POST users/{name}/revoke", "Revokes a role from a user.", Membership.class, Boolean.class);

    /** @param password empty unless a request sets it */
    public record Spec(List<String> roles, String password) {
        public Spec {
            roles = roles.stream().distinct().sorted().toList();
        }

        @Override
        public String toString() {
            return "User" + roles;
        }
    }

    public record Status(
            boolean hasPassword,

            @JsonPropertyDescription("Its identity provider; empty for a local user.")
            String provider) {}

    public record Membership(
            String name,

            @JsonPropertyDescription("The role; `root` has all permissions.")
            String role) {}

    private UserKind() {
        super("users", "user", "", Status.class);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return AccessApi.nameProblem(name);
    }

    @Override
    public Content content() {
        return Content.STATELESS;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        return new Spec(
                fields.values("roles", Kinds.TEXT, "Its roles; `root` has all permissions."),
                declaration.secret(
                        fields,
                        PASSWORD,
                        "A new password, which ends the user's logins. A user without one needs a token or a certificate."));
    }

    @Override
    public Set<String> secretKeys() {
        return Set.of(PASSWORD);
    }
}

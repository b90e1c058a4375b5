package meridian.component;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.access.Access;
import meridian.access.Permission;

/**
 * A permission that a user has through a role.
 *
 * @param permission empty for users with all permissions
 */
public record Grant(String user, Optional<Permission> permission) {
    public static List<Grant> all(Access access) {
        List<Grant> grants = new ArrayList<>();
        for (Access.User user : access.users().values()) {
            for (String role : user.roles()) {
                if (role.equals(Access.ROOT)) {
                    grants.add(new Grant(user.name(), Optional.empty()));
                } else {
                    access.role(role).stream()
                            .flatMap(each -> each.permissions().stream())
                            .forEach(each -> grants.add(new Grant(user.name(), Optional.of(each))));
                }
            }
        }
        return grants;
    }
}

package meridian.component;

import java.util.function.Function;
import java.util.function.Predicate;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.base.Bytes;

/**
 * Predicts the impact of any region's failure on one resource.
 *
 * @param name with its kind, such as {@code topic orders}; other resources depend on it by this name
 * @param impact must not block, and its reasons must not name other resources
 */
public record ResourceImpact(String name, Predicate<Authorizer> visibleTo, Function<RegionFailure, Impact> impact) {
    public static final String DEFAULT_SPACE = "space default";

    public static Predicate<Authorizer> readersOf(String kind, String name) {
        return user -> user.use(kind, Permission.Action.READ, Bytes.utf8(name)).isEmpty();
    }

    public static Predicate<Authorizer> usersOf(String kind) {
        return user -> user.isUnlimited() || user.hasAny(kind);
    }
}

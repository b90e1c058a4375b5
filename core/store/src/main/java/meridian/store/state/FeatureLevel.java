package meridian.store.state;

import meridian.access.AccessChange;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;

/**
 * What the log may hold. A node that does not know a command would go on with another state than the others, so none
 * enters the log before all members know it: the state has a level, which a new group takes from its members.
 * Later only {@code meridian upgrade finish} raises it, so until then a node can go back.
 * Whoever adds a kind of command, or a new form of one, gives it the next level here.
 */
public final class FeatureLevel {
    /** Everything up to the first release with levels. */
    public static final int FIRST = 1;

    /** Permissions on other things than keys. */
    public static final int NAMED_RESOURCES = 2;

    /** The catalogue. The groups of spaces are only founded from here on, so their commands need no level. */
    public static final int SPACES = 3;

    /** Components keep their state in {@link meridian.store.SystemKeys}, and members can be drained. */
    public static final int SYSTEM_STATE = 4;

    /** What this version knows. */
    public static final int NEWEST = SYSTEM_STATE;

    private FeatureLevel() {}

    /** The lowest level with which the command may enter the log. */
    public static int of(StoreCommand command) {
        return switch (command) {
            case StoreCommand.OnBehalf(Caller _, StoreCommand inner) -> of(inner);
            case StoreCommand.ChangeAccess(AccessChange.GrantPermission(String _, Permission permission)) ->
                of(permission.kind());
            case StoreCommand.ChangeAccess(AccessChange.RevokePermission(String _, String kind, Bytes _, Bytes _)) ->
                of(kind);
            case StoreCommand.ChangeCatalogue _ -> SPACES;
            default -> FIRST;
        };
    }

    private static int of(String kind) {
        return kind.equals(Permission.KEYS) ? FIRST : NAMED_RESOURCES;
    }
}

package meridian.store.state;

import meridian.access.AccessChange;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Bytes;

/**
 * Feature levels, which gate the commands that the log may contain. A node that does not support a command would
 * diverge, so none enters the log before all members support it: the state has a level, which a new group takes from
 * its members. Later only {@code meridian upgrade finish} raises it, so until then a node can be rolled back. Each new
 * kind or form of command gets the next level here.
 */
public final class FeatureLevel {
    /** Everything up to the first release with levels. */
    public static final int FIRST = 1;

    /** Permissions on resources other than keys. */
    public static final int NAMED_RESOURCES = 2;

    /** The catalogue. Space groups are only created from this level on, so their commands need no level. */
    public static final int SPACES = 3;

    /** Components keep their state in {@link meridian.store.SystemKeys}, and members can be drained. */
    public static final int SYSTEM_STATE = 4;

    /** Sharded spaces, spaces with a number of copies, and transactions across groups. */
    public static final int SHARDS = 5;

    /** S3's Object Lock and customer keys, which an older node would not enforce. */
    public static final int OBJECT_LOCK = 6;

    /** Read leases. An older node would drop the setting from the catalogue, and forget its promise after a rollback. */
    public static final int READ_LEASES = 7;

    /** Comparisons of replicas. */
    public static final int CHECKSUMS = 8;

    /** The newest level that this version supports. */
    public static final int NEWEST = CHECKSUMS;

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
            case StoreCommand.Shard _ -> SHARDS;
            case StoreCommand.Checksum _ -> CHECKSUMS;
            default -> FIRST;
        };
    }

    private static int of(String kind) {
        return kind.equals(Permission.KEYS) ? FIRST : NAMED_RESOURCES;
    }
}

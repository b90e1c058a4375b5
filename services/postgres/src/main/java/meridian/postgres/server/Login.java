package meridian.postgres.server;

import java.util.List;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.api.Releases;
import meridian.base.Bytes;

/** A role in PostgreSQL, and the rights that it has to have. */
public record Login(String role, Rights rights) {
    /** The resource kind. */
    public static final String KIND = "database";

    /** For all clients while access control is off, except {@code root} with the owner's secret. */
    public static final Login OPEN = new Login("meridian", Rights.ADMIN);

    public static final Login ROOT = new Login(Access.ROOT, Rights.SUPERUSER);

    /** The longest name of a role or a database in PostgreSQL. */
    public static final int NAME_BYTES_MAX = 63;

    public enum Rights {
        NONE,
        READ,
        WRITE,
        READ_WRITE,
        ADMIN,
        SUPERUSER
    }

    public static Login of(String name, Authorizer user, String database) {
        if (user.isUnlimited()) {
            return new Login(name, Rights.SUPERUSER);
        }
        return new Login(
                name,
                Stream.of(
                                Permission.Action.ADMIN,
                                Permission.Action.READ_WRITE,
                                Permission.Action.READ,
                                Permission.Action.WRITE)
                        .filter(action ->
                                user.use(KIND, action, Bytes.utf8(database)).isEmpty())
                        .findFirst()
                        .map(action -> Rights.valueOf(action.name()))
                        .orElse(Rights.NONE));
    }

    /** The logins that a database needs. */
    public static List<Login> all(Access access, String database) {
        return access.enabled()
                ? access.users().keySet().stream()
                        .map(name -> of(name, new Authorizer(access, new Caller.Certified(name)), database))
                        .filter(login -> login.rights != Rights.NONE && login.hasValidName())
                        .toList()
                : List.of(OPEN, ROOT);
    }

    /** Returns whether it is an admin that programs use, which expect to own what they create. */
    boolean mayOwn() {
        return equals(OPEN)
                || (rights == Rights.ADMIN && Releases.applicationOf(role).isPresent());
    }

    /** Returns whether this is one of the logins that the database needs. */
    public boolean isCurrent(Access access, String database) {
        return access.enabled()
                ? equals(of(role, new Authorizer(access, new Caller.Certified(role)), database))
                : equals(OPEN) || equals(ROOT);
    }

    /** PostgreSQL would truncate a longer name, possibly to that of another user. */
    public boolean hasValidName() {
        return Bytes.utf8(role).length() <= NAME_BYTES_MAX && role.matches("(?!pg_|meridian_|public$|none$)\\P{Cc}+");
    }
}

package meridian.access;

import meridian.base.Bytes;
import meridian.base.KeyRange;

/**
 * What a role may do with named resources of one kind: those whose names lie in a range.
 *
 * @param kind what the names are of, such as {@link #KEYS} or {@code topic}
 * @param name the first name
 * @param end empty for the name alone, one zero byte for everything from it on, as in etcd's requests
 */
public record Permission(String kind, Action action, Bytes name, Bytes end) {
    /** The keys of the store: what etcd's permissions are about. */
    public static final String KEYS = "keys";

    private static final Bytes OPEN = Bytes.wrap(new byte[1]);
    private static final int KIND_LENGTH_MAX = 32;

    /** What the root role has, and what is shown of it. */
    public static final Permission EVERYTHING = new Permission(KEYS, Action.READ_WRITE, Bytes.EMPTY, OPEN);

    /** For keys. */
    public Permission(Action action, Bytes key, Bytes end) {
        this(KEYS, action, key, end);
    }

    /** For one name. */
    public static Permission on(String kind, Action action, Bytes name) {
        return new Permission(kind, action, name, Bytes.EMPTY);
    }

    /** For all names with this prefix, which may be empty. */
    public static Permission below(String kind, Action action, Bytes prefix) {
        Bytes end = KeyRange.prefix(prefix).end();
        return new Permission(kind, action, prefix.isEmpty() ? OPEN : prefix, end.isEmpty() ? OPEN : end);
    }

    /** What may be done. */
    public enum Action {
        READ,
        WRITE,
        READ_WRITE,
        /** Also to make and to delete what is called so, and to change how it works. */
        ADMIN;

        boolean allows(Action wanted) {
            return this == ADMIN || this == wanted || (this == READ_WRITE && wanted != ADMIN);
        }
    }

    public KeyRange range() {
        if (end.isEmpty()) {
            return KeyRange.single(name);
        }
        return end.equals(OPEN) ? KeyRange.from(name) : new KeyRange(name, end);
    }

    /** Is it for all names that begin like the first one? */
    public boolean isPrefix() {
        return !end.isEmpty() && range().equals(KeyRange.prefix(name));
    }

    /** Is it for all names of its kind? */
    public boolean isForAll() {
        return name.equals(OPEN) && end.equals(OPEN);
    }

    /** Is it for the same names? */
    boolean concerns(String otherKind, Bytes otherName, Bytes otherEnd) {
        return kind.equals(otherKind) && name.equals(otherName) && end.equals(otherEnd);
    }

    /** Can any name be in it? The rule is etcd's. Whoever may administer a key may delete it, which is writing. */
    boolean isValid() {
        return !kind.isEmpty()
                && kind.length() <= KIND_LENGTH_MAX
                && !name.isEmpty()
                && !range().isEmpty()
                && !(kind.equals(KEYS) && action == Action.ADMIN);
    }
}

package meridian.access;

import meridian.base.Bytes;
import meridian.base.KeyRange;

/**
 * A role's permission on a range of named resources of one kind.
 *
 * @param kind the resource kind, such as {@link #KEYS} or {@code topic}
 * @param name the first name
 * @param end empty for the name alone, one zero byte for everything from it on, as in etcd's requests
 */
public record Permission(String kind, Action action, Bytes name, Bytes end) {
    /** The store's keys, which etcd's permissions apply to. */
    public static final String KEYS = "keys";

    private static final Bytes OPEN = Bytes.wrap(new byte[1]);
    private static final int KIND_LENGTH_MAX = 32;

    /** The root role's permission, as displayed. */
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

    /** The permitted action. */
    public enum Action {
        READ,
        WRITE,
        READ_WRITE,
        /** Also allows creating, deleting and configuring the resource. */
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

    /** Whether the range is a prefix. */
    public boolean isPrefix() {
        return !end.isEmpty() && range().equals(KeyRange.prefix(name));
    }

    /** Whether it covers all names of its kind. */
    public boolean isForAll() {
        return name.equals(OPEN) && end.equals(OPEN);
    }

    /** Whether it is for the same names. */
    boolean concerns(String otherKind, Bytes otherName, Bytes otherEnd) {
        return kind.equals(otherKind) && name.equals(otherName) && end.equals(otherEnd);
    }

    /**
     * Whether the range can contain a name, by etcd's rule. Administering a key includes deleting it, which is a write.
     */
    public boolean isValid() {
        return !kind.isEmpty()
                && kind.length() <= KIND_LENGTH_MAX
                && !name.isEmpty()
                && !range().isEmpty()
                && !(kind.equals(KEYS) && action == Action.ADMIN);
    }
}

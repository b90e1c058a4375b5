package meridian.cache.data;

import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;
import meridian.base.Bytes;

/**
 * Visits each entry of a keyspace once, as it was when the snapshot began, while commands continue. An entry that the
 * scan has not reached is visited just before its first access.
 */
public final class KeyspaceSnapshot {
    private static final int ENTRIES_AT_ONCE = 16;

    private final Keyspace keys;
    private final LongConsumer visitor;
    private final Set<Bytes> accessed = new HashSet<>();
    private long cursor;

    /** @param visitor gets addresses, and must not change anything */
    public KeyspaceSnapshot(Keyspace keys, LongConsumer visitor) {
        this.keys = keys;
        this.visitor = visitor;
        keys.snapshots.add(this);
    }

    void beforeAccess(byte[] key, long address) {
        if (isAhead(key) && accessed.add(Bytes.wrap(key)) && address != Keyspace.NONE) {
            visitor.accept(address);
        }
    }

    /** A cursor is a hash. After the index has shrunk, a scan repeats entries below it. */
    private boolean isAhead(byte[] key) {
        return Integer.toUnsignedLong(Hashing.hash(key)) >= cursor;
    }

    /** Visits a few entries. Returns false after the last one; it must then be closed. */
    public boolean advance() {
        cursor = keys.scan(cursor, ENTRIES_AT_ONCE, address -> {
            byte[] key = keys.key(address);
            if (isAhead(key) && !accessed.remove(Bytes.wrap(key))) {
                visitor.accept(address);
            }
        });
        return cursor != 0;
    }

    /** The number of keys that it has to remember until the scan reaches them. */
    public int accessedKeys() {
        return accessed.size();
    }

    public void close() {
        keys.snapshots.remove(this);
    }
}

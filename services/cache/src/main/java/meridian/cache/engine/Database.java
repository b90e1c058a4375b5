package meridian.cache.engine;

import meridian.cache.data.Collection;
import meridian.cache.data.Keyspace;
import meridian.cache.data.UndoLog;
import meridian.cache.data.ValueCodec;
import org.jspecify.annotations.Nullable;

/** One of the numbered databases. Expired keys are invisible. */
public final class Database {
    private final int number;
    private final Cache cache;
    private Keyspace keys = new Keyspace();

    Database(int number, Cache cache) {
        this.number = number;
        this.cache = cache;
    }

    public int number() {
        return number;
    }

    boolean isHidden() {
        return number >= Cache.DATABASES;
    }

    /** For scans and counts. */
    public Keyspace keys() {
        return keys;
    }

    /** The entry's address, or {@link Keyspace#NONE}. */
    public long find(byte[] key) {
        long address = peek(key);
        if (address != Keyspace.NONE) {
            keys.touch(address, cache.seconds());
            cache.used(key);
        }
        return address;
    }

    /** As above, without counting as an access. */
    public long peek(byte[] key) {
        long address = keys.find(key);
        if (address != Keyspace.NONE && isOver(address)) {
            expire(key);
            return Keyspace.NONE;
        }
        Collection found = address != Keyspace.NONE && UndoLog.isRecording() ? keys.collection(address) : null;
        if (found != null) {
            // This runs after the inverses of the changes that follow, and corrects the count of used memory.
            UndoLog.onRollback(() -> keys.changed(found));
        }
        return address;
    }

    boolean isOver(long address) {
        long end = keys.end(address);
        return end != Keyspace.NEVER && end <= cache.now();
    }

    void expire(byte[] key) {
        keys.remove(key);
        cache.counts().expired++;
        cache.wroteRemoval(this, key);
        cache.changed(this, key, Event.EXPIRED, "expired");
    }

    /** The string at the key; null if there is none. */
    public Keyspace.@Nullable Text text(byte[] key) {
        long address = find(key);
        cache.counts().polled(address != Keyspace.NONE);
        return address == Keyspace.NONE ? null : textAt(address);
    }

    public Keyspace.Text textAt(long address) {
        if (keys.collection(address) != null) {
            throw new CommandError(CommandError.WRONG_TYPE);
        }
        return keys.text(address);
    }

    /** The collection at the key; null if there is none. */
    public <C extends Collection> @Nullable C collection(byte[] key, Class<C> type) {
        long address = find(key);
        if (!isHidden()) {
            cache.counts().polled(address != Keyspace.NONE);
        }
        if (address == Keyspace.NONE) {
            return null;
        }
        Collection found = keys.collection(address);
        if (!type.isInstance(found)) {
            throw new CommandError(CommandError.WRONG_TYPE);
        }
        return type.cast(found);
    }

    /** Sets the expiry too, or clears it. */
    public void put(byte[] key, byte[] text, long end) {
        requireShort(key);
        keys.put(key, text, end, cache.seconds());
    }

    /** Keeps the expiry. */
    public void replace(byte[] key, byte[] text) {
        long address = keys.find(key);
        put(key, text, address == Keyspace.NONE ? Keyspace.NEVER : keys.end(address));
    }

    public void put(byte[] key, Collection collection, long end) {
        requireShort(key);
        keys.put(key, collection, end, cache.seconds());
    }

    /** @param packed as {@link ValueCodec} writes it */
    public void unpack(byte[] key, byte[] packed, long end) {
        ValueCodec.read(packed, target(key, end));
    }

    /** Stores a decoded value. */
    public ValueCodec.Target target(byte[] key, long end) {
        return new ValueCodec.Target() {
            @Override
            public void text(byte[] text) {
                put(key, text, end);
            }

            @Override
            public void collection(Collection collection) {
                put(key, collection, end);
            }
        };
    }

    private static void requireShort(byte[] key) {
        if (key.length > Keyspace.KEY_BYTES_MAX) {
            throw new CommandError("ERR a key has at most " + Keyspace.KEY_BYTES_MAX + " bytes here");
        }
    }

    /** Sends no notifications. */
    public boolean remove(byte[] key) {
        return peek(key) != Keyspace.NONE && keys.remove(key);
    }

    public void clear() {
        Keyspace old = keys;
        UndoLog.onRollback(() -> keys = old);
        keys = new Keyspace();
    }

    void swapWith(Database other) {
        UndoLog.onRollback(() -> swapWith(other));
        Keyspace own = keys;
        keys = other.keys;
        other.keys = own;
    }
}

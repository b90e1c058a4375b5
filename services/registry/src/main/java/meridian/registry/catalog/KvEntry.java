package meridian.registry.catalog;

import java.util.List;
import meridian.base.Bytes;

/**
 * A key of Consul's KV store.
 *
 * @param session the holder of its lock, or empty
 */
public record KvEntry(String datacenter, String key, long flags, long lockIndex, String session) implements Row {
    /** A row of its own, so that releasing all locks of a session is a small write. */
    public record Value(String datacenter, String key, String base64) implements Row {
        @Override
        public Bytes primaryKey() {
            return Keyspace.KV_VALUE.key(datacenter, key);
        }
    }

    /** The key cannot be locked while this row exists. It outlives the key. */
    public record LockDelay(String datacenter, String key, long millis) implements Row {
        @Override
        public Bytes primaryKey() {
            return Keyspace.LOCK_DELAY.key(datacenter, key);
        }
    }

    public Bytes valueKey() {
        return Keyspace.KV_VALUE.key(datacenter, key);
    }

    @Override
    public Bytes primaryKey() {
        return Keyspace.KV.key(datacenter, key);
    }

    @Override
    public List<Bytes> secondaryKeys() {
        return session.isEmpty() ? List.of() : List.of(Keyspace.BY_SESSION.key(session));
    }
}

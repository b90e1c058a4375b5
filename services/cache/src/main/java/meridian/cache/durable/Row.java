package meridian.cache.durable;

import java.util.Arrays;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.data.Keyspace;

/**
 * A durable key as stored.
 *
 * @param name its database number in one byte, then the key
 * @param packed its value; empty if it has none
 * @param end its expiry in Unix milliseconds
 * @param revision at which it was read; 0 if it did not exist
 */
record Row(Bytes name, Bytes packed, long end, long revision) {
    static Bytes name(int database, byte[] key) {
        return Bytes.wrap(new ByteWriter(key.length + 1).u8(database).raw(key).toArray());
    }

    byte[] key() {
        return Arrays.copyOfRange(name.array(), 1, name.length());
    }

    boolean expires() {
        return end != Keyspace.NEVER;
    }
}

package meridian.cache.persistence;

import java.util.ArrayList;
import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.data.Keyspace;
import meridian.cache.data.ValueCodec;
import meridian.cache.engine.Cache;

/**
 * A key in a snapshot or a backup.
 *
 * @param expiry in Unix milliseconds; 0 for none
 * @param value as {@code ValueCodec} writes it; empty for a key that was deleted during a full sync
 */
public record Entry(int database, Bytes key, long expiry, Bytes value) {
    /** Serializes the key at an address. */
    public static Entry of(int database, Keyspace keys, long address) {
        return new Entry(
                database,
                Bytes.wrap(keys.key(address)),
                keys.end(address),
                Bytes.wrap(ValueCodec.write(keys, address)));
    }

    void applyTo(Cache cache) {
        if (value.length() == 0) {
            cache.database(database).keys().remove(key.array());
        } else {
            cache.database(database).unpack(key.array(), value.array(), expiry);
        }
    }

    public ByteWriter write(ByteWriter out) {
        return out.varint(database).bytes(key).varint(expiry).bytes(value);
    }

    static Entry read(ByteReader in) {
        return new Entry(in.number(), in.bytes(), in.varint(), in.bytes());
    }

    static List<Entry> readAll(byte[] entries) {
        List<Entry> all = new ArrayList<>();
        ByteReader in = new ByteReader(entries);
        while (in.hasMore()) {
            all.add(read(in));
        }
        return all;
    }
}

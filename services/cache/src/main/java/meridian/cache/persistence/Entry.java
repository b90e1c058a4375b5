package meridian.cache.persistence;

import java.util.ArrayList;
import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;

/**
 * A key in a snapshot or a backup.
 *
 * @param expiry in Unix milliseconds; 0 for none
 * @param value as {@code ValueCodec} writes it
 */
record Entry(int database, Bytes key, long expiry, Bytes value) {
    ByteWriter write(ByteWriter out) {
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

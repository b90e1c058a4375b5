package meridian.cache.region;

import java.util.HashMap;
import java.util.Map;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;

/** A CRDT delta of a key's state. Merging the same deltas, in any order and however often, gives the same state. */
record Delta(Key key, KeyHeader head, Map<Bytes, Register> fields) {
    void write(ByteWriter out) {
        head.write(out.varint(key.database()).bytes(key.name())).varint(fields.size());
        fields.forEach((name, field) -> field.write(out.bytes(name)));
    }

    static Delta read(ByteReader in) {
        Key key = new Key(in.number(), in.bytes());
        KeyHeader head = KeyHeader.read(in);
        Map<Bytes, Register> fields = new HashMap<>();
        for (int left = in.count(); left > 0; left--) {
            fields.put(in.bytes(), Register.read(in));
        }
        return new Delta(key, head, fields);
    }
}

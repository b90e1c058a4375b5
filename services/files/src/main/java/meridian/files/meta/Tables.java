package meridian.files.meta;

import java.util.HexFormat;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;

/** The keys of all rows. Names are UTF-8 without NUL, so the order of rows is that of S3's lists. */
public final class Tables {
    public static final KeyRange BUCKETS = below("b/");
    public static final KeyRange PARTS = below("c/");
    public static final KeyRange EVENTS = below("e/");
    static final KeyRange EPOCHS = below("w/");

    private Tables() {}

    static KeyRange below(String prefix) {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }

    static Bytes bucket(String name) {
        return Bytes.utf8("b/" + name);
    }

    /** The newest version of each key, which may be a delete marker. */
    public static String objects(String bucket) {
        return "o/" + bucket + "/";
    }

    static Bytes object(ObjectName name) {
        return Bytes.utf8(objects(name.bucket()) + name.key());
    }

    /** The other versions, newest first. */
    static KeyRange versions(ObjectName name) {
        return below("v/" + name + "\0");
    }

    static Bytes version(ObjectName name, long time) {
        return Bytes.utf8("v/" + name + "\0" + HexFormat.of().toHexDigits(~time));
    }

    static String uploads(String bucket) {
        return "u/" + bucket + "/";
    }

    static Bytes upload(ObjectName name, String id) {
        return Bytes.utf8(uploads(name.bucket()) + name.key() + "\0" + id);
    }

    /** Separate from the object's row, so that listings read no bodies. */
    static Bytes body(Uid body) {
        return Bytes.utf8("m/" + body);
    }

    static KeyRange parts(Uid body) {
        return below("c/" + body);
    }

    /** The only reference to a blob: the source of truth for repair and garbage collection. */
    public static Bytes part(Uid body, int number) {
        return Bytes.utf8("c/" + body + HexFormat.of().toHexDigits(number));
    }

    static Bytes epoch(long epoch) {
        return Bytes.utf8("w/" + epoch);
    }

    static Bytes event(Uid id) {
        return Bytes.utf8("e/" + id);
    }
}

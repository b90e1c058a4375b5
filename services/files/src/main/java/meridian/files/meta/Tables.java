package meridian.files.meta;

import java.util.HexFormat;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.files.chunk.Uid;
import meridian.s3.ObjectName;

/** The keys of all rows. Those with the content of a bucket are adjacent, so that a residency can give them shards of their own. Names are UTF-8 without NUL, so the order of rows is that of S3's lists. */
public final class Tables {
    public static final KeyRange BUCKETS = below("b/");
    public static final KeyRange PARTS = below("c/");
    public static final KeyRange EVENTS = below("e/");
    static final KeyRange EPOCHS = below("d/");
    static final String CONTENTS = "o/";

    private Tables() {}

    static KeyRange below(String prefix) {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }

    static Bytes bucket(String name) {
        return Bytes.utf8("b/" + name);
    }

    /** Returns all rows that have object names or data of a bucket. */
    public static KeyRange contents(String bucket) {
        return below(CONTENTS + bucket + "/");
    }

    /** The newest version of each key, which may be a delete marker. */
    public static String objects(String bucket) {
        return CONTENTS + bucket + "/k/";
    }

    static Bytes object(ObjectName name) {
        return Bytes.utf8(objects(name.bucket()) + name.key());
    }

    /** The other versions, newest first. */
    static KeyRange versions(ObjectName name) {
        return below(CONTENTS + name.bucket() + "/v/" + name.key() + "\0");
    }

    static Bytes version(ObjectName name, long time) {
        return Bytes.utf8(CONTENTS + name.bucket() + "/v/" + name.key() + "\0"
                + HexFormat.of().toHexDigits(~time));
    }

    static String uploads(String bucket) {
        return CONTENTS + bucket + "/u/";
    }

    static Bytes upload(ObjectName name, String id) {
        return Bytes.utf8(uploads(name.bucket()) + name.key() + "\0" + id);
    }

    /** Separate from the object's row, so that listings read no bodies. */
    static Bytes body(String bucket, Uid body) {
        return Bytes.utf8(CONTENTS + bucket + "/m/" + body);
    }

    static String expiry(String bucket) {
        return CONTENTS + bucket + "/x/";
    }

    static KeyRange parts(Uid body) {
        return below("c/" + body);
    }

    /** The only reference to a blob: the source of truth for repair and garbage collection. */
    public static Bytes part(Uid body, int number) {
        return Bytes.utf8("c/" + body + HexFormat.of().toHexDigits(number));
    }

    static Bytes epoch(long epoch) {
        return Bytes.utf8("d/" + epoch);
    }

    /** Returns the row with an event's details. The event's own row has only this key as its value. */
    static Bytes eventDetails(String bucket, Uid id) {
        return Bytes.utf8(CONTENTS + bucket + "/e/" + id);
    }

    static Bytes event(Uid id) {
        return Bytes.utf8("e/" + id);
    }
}

package meridian.store;

import java.util.HexFormat;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/**
 * The top of the keyspace, which only {@link GroupControl#storeWithSystemKeys} reaches. Any other range ends where it begins, so reads, deletes,
 * comparisons and watches skip it. That is done before the log, and replicas need not know of it.
 */
public final class SystemKeys {
    /** Longer than a number or a UUID with all bits set. */
    private static final int MARK_BYTES = 20;

    public static final Bytes START = Bytes.wrap(HexFormat.of().parseHex("ff".repeat(MARK_BYTES)));
    public static final KeyRange ALL = KeyRange.from(START);
    public static final KeyRange OF_CLIENTS = new KeyRange(Bytes.EMPTY, START);

    private SystemKeys() {}

    public static Bytes key(String name) {
        return START.concat(Bytes.utf8(name));
    }

    /** The part of the range that clients see, which may be empty. */
    public static KeyRange hide(KeyRange range) {
        return reaches(range) ? new KeyRange(range.start(), START) : range;
    }

    public static Transaction hide(Transaction transaction) {
        return transaction.anyRange(SystemKeys::reaches) ? transaction.map(key -> key, SystemKeys::hide) : transaction;
    }

    private static boolean reaches(KeyRange range) {
        return !range.hasEnd() || range.end().compareTo(START) > 0;
    }
}

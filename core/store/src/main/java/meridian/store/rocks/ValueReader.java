package meridian.store.rocks;

import java.util.Arrays;
import meridian.store.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of many versions in turn. Those that one transaction has written in the same order are adjacent rows, which a scan reads
 * faster than lookups do. It must be closed, and is not thread-safe.
 */
public final class ValueReader implements Values, AutoCloseable {
    /** A seek costs more than a lookup, so the scan is used only after this many adjacent rows. */
    private static final int ADJACENT_MIN = 4;

    private final Stored stored;
    private @Nullable Scan scan;
    private long revision;
    private int sequence;
    private int adjacent;

    /** @param stored a snapshot */
    public ValueReader(Stored stored) {
        this.stored = stored;
    }

    @Override
    public KeyValue whole(Version version) {
        if (version.isWhole()) {
            return version.keyValue();
        }
        adjacent = version.revision() == revision && version.sequence() == sequence + 1 ? adjacent + 1 : 0;
        revision = version.revision();
        sequence = version.sequence();
        if (adjacent < ADJACENT_MIN) {
            return stored.whole(version);
        }
        byte[] key = Rows.changeKey(revision, sequence);
        if (scan == null) {
            scan = stored.scan(ColumnFamily.CHANGES, key, new byte[0]);
        } else if (adjacent == ADJACENT_MIN) {
            scan.seek(key);
        } else {
            scan.next();
        }
        // The lookup reports a missing row.
        return scan.isValid() && Arrays.equals(scan.key(), key)
                ? Rows.change(key, scan.value()).keyValue()
                : stored.whole(version);
    }

    @Override
    public void close() {
        if (scan != null) {
            scan.close();
        }
    }
}

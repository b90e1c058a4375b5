package meridian.store.rocks;

import meridian.base.Encryption;
import meridian.base.Invariant;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Iterates over the rows of one family in order. It must be closed. */
public final class Scan implements AutoCloseable {
    private final RocksIterator iterator;
    private final ReadOptions options;
    private final Slice end;
    private final Encryption encryption;
    private boolean valid;

    /**
     * Starts at the first row at or after {@code from}.
     *
     * @param options taken over, closed with the scan
     * @param to the end; empty for the family's end
     */
    Scan(RocksDB rocks, ColumnFamilyHandle family, Encryption encryption, ReadOptions options, byte[] from, byte[] to) {
        this.encryption = encryption;
        this.options = options;
        this.end = new Slice(to);
        if (to.length > 0) {
            options.setIterateUpperBound(end);
        }
        this.iterator = rocks.newIterator(family, options);
        seek(from);
    }

    /** Whether it is positioned on a row. */
    public boolean isValid() {
        return valid;
    }

    /** Advances one row. Checked, because native code would crash after the last one. */
    public void next() {
        Invariant.check(valid, "a scan was advanced past its end");
        iterator.next();
        poll();
    }

    /** Goes to the first row from {@code target} on. */
    public void seek(byte[] target) {
        iterator.seek(target);
        poll();
    }

    /** Goes to the last row up to {@code target}. */
    public void seekBack(byte[] target) {
        iterator.seekForPrev(target);
        poll();
    }

    void seekLast() {
        iterator.seekToLast();
        poll();
    }

    private void poll() {
        valid = iterator.isValid();
        if (!valid) {
            try {
                iterator.status();
            } catch (RocksDBException e) {
                throw Database.failure("reading", e);
            }
        }
    }

    public byte[] key() {
        return iterator.key();
    }

    public byte[] value() {
        return encryption.isEnabled() ? encryption.decrypt(iterator.value(), key()) : iterator.value();
    }

    @Override
    public void close() {
        iterator.close();
        options.close();
        end.close();
    }
}

package meridian.store.rocks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Store;

/** RocksDB layout of leases: one row per lease, and one per attached key. */
public final class LeaseRows {
    private static final int LEASE = 1;
    private static final int ATTACHED = 2;
    private static final int PREFIX_LENGTH = 1 + Long.BYTES;

    private LeaseRows() {}

    public static byte[] leaseKey(long id) {
        return new ByteWriter(PREFIX_LENGTH).u8(LEASE).u64(id).toArray();
    }

    public static byte[] leaseRow(long seconds) {
        return new ByteWriter(Long.BYTES).varint(seconds).toArray();
    }

    public static byte[] attachedKey(long id, Bytes key) {
        return new ByteWriter(PREFIX_LENGTH + key.length())
                .u8(ATTACHED)
                .u64(id)
                .raw(key.array())
                .toArray();
    }

    public static Optional<Store.Lease> lease(Stored stored, long id) {
        return stored.row(ColumnFamily.LEASES, leaseKey(id)).map(row -> lease(id, row));
    }

    public static List<Store.Lease> leases(Stored stored) {
        List<Store.Lease> leases = new ArrayList<>();
        try (Scan scan = stored.scan(ColumnFamily.LEASES, new byte[] {LEASE}, new byte[] {ATTACHED})) {
            for (; scan.isValid(); scan.next()) {
                long id = new ByteReader(scan.key(), 1, PREFIX_LENGTH).u64();
                leases.add(lease(id, scan.value()));
            }
        }
        return leases;
    }

    /** Returns the first keys that are attached to the lease, in order, from {@code start} on. The last one reaches {@code bytesMax}. */
    public static List<Bytes> keys(Stored stored, long id, Bytes start, long bytesMax) {
        KeyRange range = KeyRange.prefix(Bytes.wrap(attachedKey(id, Bytes.EMPTY)));
        List<Bytes> keys = new ArrayList<>();
        try (Scan scan = stored.scan(
                ColumnFamily.LEASES, attachedKey(id, start), range.end().array())) {
            for (long bytes = 0; scan.isValid() && bytes < bytesMax; scan.next()) {
                byte[] row = scan.key();
                keys.add(Bytes.wrap(Arrays.copyOfRange(row, PREFIX_LENGTH, row.length)));
                bytes += row.length;
            }
        }
        return keys;
    }

    private static Store.Lease lease(long id, byte[] row) {
        return new Store.Lease(id, Duration.ofSeconds(new ByteReader(row).varint()));
    }
}

package meridian.store.state;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.WatchEvent;
import meridian.store.apply.State;
import meridian.store.log.TransactionCodec;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;

/**
 * The progress of a shard's background removal of rows. It is stored with the rows, and differs between replicas.
 *
 * @param range the shard's
 * @param next where the removal of the parent's other keys continues; empty when it is complete
 * @param freedBytes the size of all versions that were removed, also by compactions
 */
record ShardSweep(KeyRange range, Bytes next, long freedBytes) {
    private static final byte[] KEY = {'t'};
    private static final Bytes START = Bytes.wrap(Rows.changeKey(0, 0));

    static ShardSweep read(Stored stored, KeyRange range) {
        ShardSweep last = stored.row(ColumnFamily.META, KEY)
                .map(ByteReader::new)
                .map(in -> new ShardSweep(TransactionCodec.readRange(in), in.bytes(), in.varint()))
                .orElse(new ShardSweep(range, START, 0));
        return last.range.equals(range) ? last : new ShardSweep(range, START, last.freedBytes);
    }

    ShardSweep freeing(long bytes) {
        return new ShardSweep(range, next, freedBytes + bytes);
    }

    void write(BatchBuilder batch) {
        ByteWriter out = new ByteWriter(64);
        TransactionCodec.writeRange(out, range);
        batch.put(ColumnFamily.META, KEY, out.bytes(next).varint(freedBytes).toArray());
    }

    static long sizeOf(Rows.Change change) {
        return change.kind() == WatchEvent.Kind.PUT
                ? State.sizeOf(change.keyValue().key(), change.keyValue().value())
                : 0;
    }

    /** Removes the keys outside the range among the next changes. */
    ShardSweep trim(Stored stored, BatchBuilder batch, int changes) {
        long freed = freedBytes;
        try (Scan scan = stored.scan(ColumnFamily.CHANGES, next.array(), new byte[0])) {
            for (int count = 0; scan.isValid() && count < changes; scan.next(), count++) {
                Rows.Change change = Rows.change(scan.key(), scan.value());
                Bytes key = change.keyValue().key();
                if (!range.contains(key)) {
                    batch.delete(ColumnFamily.CHANGES, scan.key());
                    batch.delete(
                            ColumnFamily.HISTORY,
                            Rows.historyKey(key, change.keyValue().modRevision()));
                    batch.delete(ColumnFamily.LATEST, key.array());
                    freed += sizeOf(change);
                }
            }
            return new ShardSweep(range, scan.isValid() ? Bytes.wrap(scan.key()) : Bytes.EMPTY, freed);
        }
    }
}

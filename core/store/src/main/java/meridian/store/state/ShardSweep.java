package meridian.store.state;

import java.util.ArrayList;
import java.util.List;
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

    private static final int STEP_CHANGES = 20_000;

    /** Each range deletion slows reads until the files are rewritten, so fewer adjacent rows than this are deleted one by one. */
    private static final int RANGE_ROWS_MIN = 256;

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

    private static long sizeOf(Rows.Change change) {
        return change.kind() == WatchEvent.Kind.PUT
                ? State.sizeOf(change.keyValue().key(), change.keyValue().value())
                : 0;
    }

    /**
     * Removes those of the next changes whose keys are outside the range. Changes are ordered by revision, so they must be read for that.
     * The shard's own changes have later revisions than all inherited ones, and so never fall into a deleted range.
     */
    ShardSweep trim(Stored stored, BatchBuilder batch) {
        long freed = freedBytes;
        List<byte[]> adjacent = new ArrayList<>();
        try (Scan scan = stored.sweep(ColumnFamily.CHANGES, next.array(), new byte[0])) {
            for (int count = 0; scan.isValid() && count < STEP_CHANGES; scan.next(), count++) {
                byte[] rowKey = scan.key();
                Rows.Change change = Rows.change(rowKey, scan.value());
                if (range.contains(change.keyValue().key())) {
                    delete(adjacent, batch);
                } else {
                    adjacent.add(rowKey);
                    freed += sizeOf(change);
                }
            }
            delete(adjacent, batch);
            return new ShardSweep(range, scan.isValid() ? Bytes.wrap(scan.key()) : Bytes.EMPTY, freed);
        }
    }

    private static void delete(List<byte[]> adjacent, BatchBuilder batch) {
        if (adjacent.size() < RANGE_ROWS_MIN) {
            adjacent.forEach(rowKey -> batch.delete(ColumnFamily.CHANGES, rowKey));
        } else {
            batch.deleteRange(
                    ColumnFamily.CHANGES,
                    adjacent.getFirst(),
                    Bytes.wrap(adjacent.getLast()).successor().array());
        }
        adjacent.clear();
    }
}

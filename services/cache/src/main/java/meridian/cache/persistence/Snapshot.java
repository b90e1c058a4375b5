package meridian.cache.persistence;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.cache.data.Keyspace;
import meridian.cache.data.KeyspaceSnapshot;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Database;

/** An incremental snapshot of a shard, as of its creation. */
final class Snapshot {
    private static final int STEP_BYTES = 128 << 10;

    private final Cache cache;
    private final Deque<Scan> scans = new ArrayDeque<>();
    private ByteWriter entries = new ByteWriter(0);

    private final class Scan {
        private final Keyspace keys;
        private final KeyspaceSnapshot cursor;
        private int database;

        Scan(Database of) {
            keys = of.keys();
            database = of.number();
            cursor = new KeyspaceSnapshot(keys, this::visit);
        }

        private void visit(long address) {
            Entry.of(database, keys, address).write(entries);
        }
    }

    Snapshot(Cache cache) {
        this.cache = cache;
        cache.databases().stream().filter(each -> each.keys().size() > 0).forEach(each -> scans.add(new Scan(each)));
    }

    /** The next entries. The snapshot ends with a batch that is not partial. */
    Batch next(Position position) {
        while (!scans.isEmpty() && entries.length() < STEP_BYTES) {
            if (!scans.getFirst().cursor.advance()) {
                scans.removeFirst().cursor.close();
            }
        }
        return new Batch(position, !scans.isEmpty(), drain(), Bytes.EMPTY);
    }

    /**
     * Puts the entries that a batch has just accessed before its commands. If all batches are interleaved like this, the
     * receiver can apply them at once, and is up to date when the snapshot ends.
     */
    Batch interleave(Batch batch) {
        // The batch may have swapped or flushed databases.
        for (Scan scan : List.copyOf(scans)) {
            cache.databases().stream()
                    .filter(each -> each.keys() == scan.keys)
                    .findFirst()
                    .ifPresentOrElse(each -> scan.database = each.number(), () -> scans.remove(scan));
        }
        return new Batch(batch.position(), true, drain(), batch.commands());
    }

    private Bytes drain() {
        Bytes all = entries.toBytes();
        entries = new ByteWriter(0);
        return all;
    }

    void close() {
        scans.forEach(scan -> scan.cursor.close());
    }
}

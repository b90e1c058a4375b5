package meridian.store.apply;

import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.WatchEvent;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import meridian.store.rocks.Version;

/** Takes back all changes after a revision, in a copy of a state. */
public record Rewind(Stored before, StateCounters counters, long revision) {
    private static final int BATCH_CHANGES = 1_000;

    /** For a lease that has ended since: it expires soon after a restore, with its keys. */
    private static final long ENDED_LEASE_SECONDS = 2;

    public static void run(Database database, StateCounters counters, KeyRange range, long revision) {
        try (Stored before = Stored.frozen(database);
                Scan scan = before.scan(ColumnFamily.CHANGES, Rows.changeKey(revision + 1, 0), new byte[0])) {
            Rewind rewind = new Rewind(before, counters, revision);
            while (scan.isValid()) {
                BatchBuilder batch = database.batch(64 * BATCH_CHANGES);
                for (int count = 0; scan.isValid() && count < BATCH_CHANGES; scan.next(), count++) {
                    Rows.Change change = Rows.change(scan.key(), scan.value());
                    if (range.contains(change.keyValue().key())) {
                        rewind.remove(scan.key(), change, batch);
                        rewind.restore(change.keyValue().key(), batch);
                    }
                }
                database.write(batch);
            }
        }
    }

    private void remove(byte[] rowKey, Rows.Change change, BatchBuilder batch) {
        batch.delete(ColumnFamily.CHANGES, rowKey);
        Optional<KeyValue> previous = before.findChange(change.previousRevision(), change.previousSequence())
                .map(Rows.Change::keyValue);
        previous.ifPresent(
                version -> batch.delete(ColumnFamily.HISTORY, Rows.historyKey(version.key(), version.modRevision())));
        counters.undo(previous, Optional.of(change.keyValue()).filter(_ -> change.kind() == WatchEvent.Kind.PUT));
    }

    /** Idempotent, since a key may have several changes. */
    private void restore(Bytes key, BatchBuilder batch) {
        Optional<Version> then = before.at(key, revision);
        then.ifPresentOrElse(
                version -> batch.put(ColumnFamily.LATEST, key.array(), Rows.latest(version)),
                () -> batch.delete(ColumnFamily.LATEST, key.array()));
        LeaseOverlay leases = new LeaseOverlay(before, batch);
        leases.move(key, lease(before.latest(key)), lease(then));
        if (lease(then) != 0 && leases.get(lease(then)).isEmpty()) {
            leases.grant(lease(then), ENDED_LEASE_SECONDS);
        }
    }

    private static long lease(Optional<Version> version) {
        return version.map(each -> each.keyValue().lease()).orElse(0L);
    }
}

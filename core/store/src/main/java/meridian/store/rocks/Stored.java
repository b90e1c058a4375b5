package meridian.store.rocks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** Reads stored keys: from a snapshot, or the newest state for the writer thread. */
public final class Stored implements Values, AutoCloseable {
    private final Database database;
    private final Optional<Snapshot> snapshot;
    private final Optional<RecentRows> recent;
    private final ReadOptions options;

    private Stored(Database database, Optional<Snapshot> snapshot, Optional<RecentRows> recent) {
        this.database = database;
        this.snapshot = snapshot;
        this.recent = recent;
        this.options = newOptions();
    }

    public static Stored newest(Database database) {
        return new Stored(database, Optional.empty(), Optional.empty());
    }

    /** For the single writer thread, which reports its newest rows through {@link #wrote}. */
    public static Stored writing(Database database) {
        return new Stored(database, Optional.empty(), Optional.of(database.recentRows()));
    }

    /** A snapshot of the current state. */
    public static Stored frozen(Database database) {
        return new Stored(database, Optional.of(database.snapshot()), Optional.empty());
    }

    private ReadOptions newOptions() {
        ReadOptions result = new ReadOptions();
        snapshot.ifPresent(result::setSnapshot);
        return result;
    }

    public Optional<byte[]> row(ColumnFamily family, byte[] key) {
        return database.get(family, options, key);
    }

    public Optional<Version> latest(Bytes key) {
        return recent.flatMap(rows -> rows.get(key)).or(() -> readLatest(key)).map(row -> Rows.latest(key, row));
    }

    private Optional<byte[]> readLatest(Bytes key) {
        Optional<byte[]> row = row(ColumnFamily.LATEST, key.array());
        row.ifPresent(found -> recent.ifPresent(rows -> rows.put(key, found)));
        return row;
    }

    /** Records the key's newest row, or its deletion. */
    public void wrote(Bytes key, Optional<byte[]> row) {
        recent.ifPresent(rows -> row.ifPresentOrElse(next -> rows.put(key, next), () -> rows.remove(key)));
    }

    /** The key as it was at a past revision. */
    public Optional<Version> at(Bytes key, long revision) {
        Optional<Version> latest = latest(key);
        return latest.isPresent() && latest.get().revision() <= revision ? latest : past(key, revision);
    }

    /** As {@link #at}, for a key whose newest version is known to be newer. */
    public Optional<Version> past(Bytes key, long revision) {
        try (Scan scan = scan(ColumnFamily.HISTORY, Rows.historyKey(key, revision), Rows.historyBehind(key))) {
            if (!scan.isValid()) {
                return Optional.empty();
            }
            Version.Ended found = Rows.history(key, Rows.historyRevision(scan.key()), scan.value());
            return found.isSeenAt(revision) ? Optional.of(found.version()) : Optional.empty();
        }
    }

    /** The superseded versions of a key that are not compacted, the newest first. */
    public List<Version.Ended> ended(Bytes key, int limit) {
        List<Version.Ended> found = new ArrayList<>();
        try (Scan scan = scan(ColumnFamily.HISTORY, Rows.historyPrefix(key), Rows.historyBehind(key))) {
            for (; scan.isValid() && found.size() < limit; scan.next()) {
                found.add(Rows.history(key, Rows.historyRevision(scan.key()), scan.value()));
            }
        }
        return found;
    }

    @Override
    public KeyValue whole(Version version) {
        return version.isWhole()
                ? version.keyValue()
                : change(version.revision(), version.sequence()).keyValue();
    }

    /** A change that is known to exist. */
    public Rows.Change change(long revision, int sequence) {
        return findChange(revision, sequence)
                .orElseThrow(() -> new IllegalStateException("change " + sequence + " of " + revision + " is missing"));
    }

    public Optional<Rows.Change> findChange(long revision, int sequence) {
        byte[] key = Rows.changeKey(revision, sequence);
        return row(ColumnFamily.CHANGES, key).map(row -> Rows.change(key, row));
    }

    public KeyCursor latest(KeyRange range) {
        return new LatestCursor(latestRows(range));
    }

    public KeyCursor past(KeyRange range, long revision) {
        Scan history = scan(
                ColumnFamily.HISTORY,
                Rows.historyFrom(range.start()),
                range.hasEnd() ? Rows.historyFrom(range.end()) : new byte[0]);
        return new PastCursor(latestRows(range), history, revision);
    }

    private Scan latestRows(KeyRange range) {
        return scan(ColumnFamily.LATEST, range.start().array(), range.end().array());
    }

    /** All rows of a family between two keys, the second one exclusive and empty for none. */
    public Scan scan(ColumnFamily family, byte[] from, byte[] to) {
        return database.scan(family, newOptions(), from, to);
    }

    /** A large scan that does not evict other entries from the cache. */
    public Scan sweep(ColumnFamily family) {
        return sweep(family, new byte[0], new byte[0]);
    }

    public Scan sweep(ColumnFamily family, byte[] from, byte[] to) {
        return database.scan(family, newOptions().setFillCache(false), from, to);
    }

    /** Deletes the keys outside the range and their history, with range deletions. Their changes remain. */
    public void deleteOutside(KeyRange range, BatchBuilder batch) {
        deleteOutside(ColumnFamily.LATEST, range.start().array(), range.end().array(), batch);
        deleteOutside(ColumnFamily.HISTORY, Rows.historyFrom(range.start()), Rows.historyFrom(range.end()), batch);
    }

    private void deleteOutside(ColumnFamily family, byte[] from, byte[] to, BatchBuilder batch) {
        try (Scan scan = sweep(family)) {
            if (!scan.isValid()) {
                return;
            }
            if (Arrays.compareUnsigned(scan.key(), from) < 0) {
                batch.deleteRange(family, scan.key(), from);
            }
            scan.seekLast();
            if (to.length > 0 && Arrays.compareUnsigned(scan.key(), to) >= 0) {
                batch.deleteRange(family, to, Bytes.wrap(scan.key()).successor().array());
            }
        }
    }

    @Override
    public void close() {
        options.close();
        recent.ifPresent(RecentRows::close);
        snapshot.ifPresent(database::release);
    }
}

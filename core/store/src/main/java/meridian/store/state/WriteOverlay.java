package meridian.store.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.WatchEvent;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.KeyCursor;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import meridian.store.rocks.Values;
import meridian.store.rocks.Version;

/**
 * The uncommitted key changes of one entry, overlaid on the stored state, so that later commands see the effects of
 * earlier ones.
 */
final class WriteOverlay implements Values {
    private final Stored stored;
    private final BatchBuilder batch;
    private final LeaseOverlay leases;
    private final NavigableMap<Bytes, Slot> slots = new TreeMap<>();
    private final List<WatchEvent> events = new ArrayList<>();
    private final StateCounters counters;
    private final boolean withPrevious;
    private final MemoryBudget responses = MemoryBudget.responses();
    private final MemoryBudget deletions = MemoryBudget.deletions();
    private long writing;
    private int sequence;

    /** @param withPrevious include previous values in the events, which costs a read */
    WriteOverlay(Stored stored, BatchBuilder batch, StateCounters counters, boolean withPrevious) {
        this.withPrevious = withPrevious;
        this.stored = stored;
        this.batch = batch;
        this.counters = counters;
        this.leases = new LeaseOverlay(stored, batch);
    }

    StateCounters counters() {
        return counters;
    }

    LeaseOverlay leases() {
        return leases;
    }

    /** The memory budget for this entry's transaction results. */
    MemoryBudget responses() {
        return responses;
    }

    /** The memory budget for this entry's deletions. */
    MemoryBudget deletions() {
        return deletions;
    }

    /** All changes, in order. */
    List<WatchEvent> events() {
        return events;
    }

    /** Subsequent changes use this revision, or the next free one if that is greater. */
    void begin(long revision) {
        writing = Math.max(revision, counters.revision() + 1);
        sequence = 0;
    }

    /** Subsequent changes use exactly this revision. It may be past, and other transactions may have used it too. */
    void beginAt(long revision) {
        writing = revision;
        sequence = 0;
        if (revision <= counters.revision()) {
            while (stored.row(ColumnFamily.CHANGES, Rows.changeKey(revision, sequence))
                    .isPresent()) {
                sequence++;
            }
            sequence += (int) events.stream()
                    .filter(event -> event.revision() == revision)
                    .count();
        }
    }

    /** The revision at which the next change happens. */
    long writing() {
        return writing;
    }

    Optional<Version> get(Bytes key) {
        return slot(key).now();
    }

    Optional<Version> at(Bytes key, long revision) {
        Slot slot = slots.get(key);
        return slot == null || !slot.isChanged() ? stored.at(key, revision) : at(key, slot, revision);
    }

    /** A past version may be one that this entry superseded, or an older one. */
    Optional<Version> at(Bytes key, Slot slot, long revision) {
        return slot.knows(revision) ? slot.at(revision) : stored.past(key, revision);
    }

    @Override
    public KeyValue whole(Version version) {
        return stored.whole(version);
    }

    KeyCursor cursor(KeyRange range) {
        return new OverlayCursor(this, stored.latest(range), changed(range), Long.MAX_VALUE);
    }

    KeyCursor cursor(KeyRange range, long revision) {
        return new OverlayCursor(this, stored.past(range, revision), changed(range), revision);
    }

    private NavigableMap<Bytes, Slot> changed(KeyRange range) {
        if (range.isEmpty()) {
            return Collections.emptyNavigableMap();
        }
        NavigableMap<Bytes, Slot> from = slots.tailMap(range.start(), true);
        return range.hasEnd() ? from.headMap(range.end(), false) : from;
    }

    /** Returns the previous version. */
    Optional<Version> put(Bytes key, Bytes value, long lease) {
        Optional<KeyValue> previous = slot(key).now().map(Version::keyValue);
        return put(
                previous.isPresent()
                        ? new KeyValue(
                                key,
                                value,
                                previous.get().createRevision(),
                                writing,
                                previous.get().version() + 1,
                                lease)
                        : new KeyValue(key, value, writing, writing, 1, lease));
    }

    /** Stores the pair unchanged, at the revision being written. */
    Optional<Version> put(KeyValue next) {
        Slot slot = slot(next.key());
        Optional<Version> previous = slot.now();
        Version written = Version.whole(next, sequence);
        change(slot, WatchEvent.Kind.PUT, next, Optional.of(written));
        counters.wrote(written, previous.isEmpty());
        return previous;
    }

    /** Returns the previous version; deleting a missing key changes nothing. */
    Optional<Version> delete(Bytes key) {
        Slot slot = slot(key);
        Optional<Version> previous = slot.now();
        if (previous.isPresent()) {
            KeyValue gone = new KeyValue(key, Bytes.EMPTY, 0, writing, 0, 0);
            change(slot, WatchEvent.Kind.DELETE, gone, Optional.empty());
            counters.deleted();
        }
        return previous;
    }

    private void change(Slot slot, WatchEvent.Kind kind, KeyValue after, Optional<Version> next) {
        Optional<Version> previous = slot.now();
        events.add(new WatchEvent(kind, after, withPrevious ? previous.map(this::whole) : Optional.empty()));
        previous.ifPresent(this::end);
        Rows.Change change = new Rows.Change(
                kind,
                after,
                previous.map(Version::revision).orElse(0L),
                previous.map(Version::sequence).orElse(0),
                counters.dead());
        batch.put(
                ColumnFamily.CHANGES,
                Rows.changeKey(writing, sequence++),
                Rows.changeHead(change),
                after.value().array());
        leases.move(after.key(), previous.map(old -> old.keyValue().lease()).orElse(0L), after.lease());
        slot.replace(next, writing);
        counters.advance(writing);
    }

    private void end(Version old) {
        batch.put(
                ColumnFamily.HISTORY,
                Rows.historyKey(old.keyValue().key(), old.revision()),
                Rows.history(old, writing));
        counters.ended(old);
    }

    private Slot slot(Bytes key) {
        Slot known = slots.get(key);
        if (known != null) {
            return known;
        }
        Slot read = new Slot(stored.latest(key));
        slots.put(key, read);
        return read;
    }

    /**
     * The size of all versions superseded before the revision, which a compaction there frees. The last change before
     * it records this, unless it is so old that the previous compaction has counted and perhaps removed it.
     */
    long deadBefore(long revision) {
        Invariant.check(revision <= counters.revision(), "revision %d is a future revision", revision);
        for (int i = events.size() - 1; i >= 0; i--) {
            if (events.get(i).revision() < revision) {
                return counters.deadAfter(i);
            }
        }
        byte[] from = Rows.changeKey(counters.compacted(), 0);
        byte[] to = Rows.changeKey(revision, 0);
        try (Scan scan = stored.scan(ColumnFamily.CHANGES, from, to)) {
            scan.seekBack(to);
            boolean counts = scan.isValid() && Rows.changeRevision(scan.key()) >= counters.compacted();
            return counts ? Rows.change(scan.key(), scan.value()).deadBytes() : counters.reclaimed();
        }
    }

    /** Puts the newest version of every changed key into the batch. */
    void finish() {
        for (Map.Entry<Bytes, Slot> entry : slots.entrySet()) {
            Slot slot = entry.getValue();
            if (slot.isChanged()) {
                write(entry.getKey(), slot.now());
            }
        }
    }

    private void write(Bytes key, Optional<Version> now) {
        Optional<byte[]> row = now.map(Rows::latest);
        row.ifPresentOrElse(
                next -> batch.put(ColumnFamily.LATEST, key.array(), next),
                () -> batch.delete(ColumnFamily.LATEST, key.array()));
        stored.wrote(key, row);
    }
}

package meridian.store.apply;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.WatchEvent;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.KeyCursor;
import meridian.store.rocks.MemoryBudget;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import meridian.store.rocks.Values;
import meridian.store.rocks.Version;

/**
 * The uncommitted key changes of one entry, overlaid on the stored state, so that later commands see the effects of
 * earlier ones.
 *
 * <p>Its memory is bounded. When the changes reach the size of a step, they are written to the database and forgotten here. Reads then
 * find them in the stored state, so no result depends on where a step ends. Readers see nothing before the entry is complete, because they
 * use a snapshot, and {@link Durability} protects against a crash between the steps.
 */
public final class WriteOverlay implements Values, AutoCloseable {
    /** The heap that the objects of one change take, besides its key and values. */
    private static final int CHANGE_OVERHEAD_BYTES = 400;

    /** A batch's array may be twice as long as its content, and is copied once to write it. */
    private static final int BATCH_COPIES = 3;

    /** The number of keys that a bulk deletion reads at a time. */
    private static final int PAGE_KEYS = 1000;

    private static final int PAGE_BYTES = 256 << 10;

    private final Stored stored;
    private final BatchBuilder batch;
    private final LeaseOverlay leases;
    private final NavigableMap<Bytes, Slot> slots = new TreeMap<>();
    private final List<WatchEvent> events = new ArrayList<>();
    private final StateCounters counters;
    private final boolean withPrevious;
    private final ResponseLimit responses;
    private final long stepBytes;
    private final MemoryBudget.Reservation memory;
    private final Runnable writeBatch;
    private long eventBytes;
    private boolean hasWrittenStep;
    private long writing;
    private int sequence;
    private Bytes lastKey = Bytes.EMPTY;
    private int sortedBefore;

    private WriteOverlay(
            Stored stored,
            BatchBuilder batch,
            State state,
            MemoryBudget heap,
            ResponseLimit responses,
            boolean withPrevious,
            Runnable writeBatch) {
        this.stored = stored;
        this.batch = batch;
        this.counters = new StateCounters(state);
        this.stepBytes = heap.stepBytes();
        this.memory = heap.reservation();
        this.responses = responses;
        this.withPrevious = withPrevious;
        this.writeBatch = writeBatch;
        this.leases = new LeaseOverlay(stored, batch);
    }

    /**
     * @param withPrevious include previous values in the events, which costs a read
     * @param writeBatch writes the batch to the database before the entry is complete
     */
    public static WriteOverlay ofEntry(
            Stored stored,
            BatchBuilder batch,
            State state,
            MemoryBudget heap,
            boolean withPrevious,
            Runnable writeBatch) {
        return new WriteOverlay(stored, batch, state, heap, ResponseLimit.ofEntry(), withPrevious, writeBatch);
    }

    /** Returns an overlay for a read-only transaction. */
    public static WriteOverlay ofRead(Stored stored, Database database, State state) {
        return new WriteOverlay(
                stored, database.batch(0), state, database.heap(), ResponseLimit.ofRead(), false, () -> {
                    throw new IllegalStateException("a read-only transaction has made changes");
                });
    }

    public StateCounters counters() {
        return counters;
    }

    public LeaseOverlay leases() {
        return leases;
    }

    ResponseLimit responses() {
        return responses;
    }

    /** Waits for memory, if results of this size need it. */
    void reserveForResults(long bytes) {
        memory.forResults(bytes, MemoryBudget.RESULT_BYTES_MAX);
    }

    /** Returns all changes in order; empty if some have been written in steps. */
    public Optional<List<WatchEvent>> events() {
        return hasWrittenStep ? Optional.empty() : Optional.of(events);
    }

    /** Subsequent changes use this revision, or the next free one if that is greater. */
    public void begin(long revision) {
        writing = Math.max(revision, counters.revision() + 1);
        sequence = 0;
        lastKey = Bytes.EMPTY;
    }

    /** Subsequent changes use exactly this revision. It may be past, and other transactions may have used it too. */
    public void beginAt(long revision) {
        writing = revision;
        sequence = revision > counters.revision() ? 0 : storedChanges(revision) + unwrittenChanges(revision);
        lastKey = Bytes.EMPTY;
    }

    private int storedChanges(long revision) {
        byte[] end = Rows.changeKey(revision + 1, 0);
        try (Scan scan = stored.scan(ColumnFamily.CHANGES, Rows.changeKey(revision, 0), end)) {
            if (!scan.isValid()) {
                return 0;
            }
            scan.seekBack(end);
            return Rows.changeSequence(scan.key()) + 1;
        }
    }

    private int unwrittenChanges(long revision) {
        return (int)
                events.stream().filter(event -> event.revision() == revision).count();
    }

    /** Returns the revision at which the next change happens. */
    public long writing() {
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
    public Optional<Version> put(Bytes key, Bytes value, long lease) {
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
    public Optional<Version> put(KeyValue next) {
        Slot slot = slot(next.key());
        Optional<Version> previous = slot.now();
        Version written = Version.whole(next, sequence);
        counters.wrote(written, previous.isEmpty());
        change(slot, WatchEvent.Kind.PUT, next, Optional.of(written));
        return previous;
    }

    /** Returns the previous version; deleting a missing key changes nothing. */
    public Optional<Version> delete(Bytes key) {
        Slot slot = slot(key);
        Optional<Version> previous = slot.now();
        if (previous.isPresent()) {
            KeyValue gone = new KeyValue(key, Bytes.EMPTY, 0, writing, 0, 0);
            counters.deleted();
            change(slot, WatchEvent.Kind.DELETE, gone, Optional.empty());
        }
        return previous;
    }

    /**
     * Deletes any number of keys in bounded memory, and returns their number.
     *
     * @param deleted receives the last version of each key
     */
    public long delete(KeyRange range, Consumer<Version> deleted) {
        long count = 0;
        List<Version> page = firstVersions(range);
        while (!page.isEmpty()) {
            for (Version version : page) {
                // The scan has read the version, which saves a lookup.
                slots.putIfAbsent(version.keyValue().key(), new Slot(Optional.of(version)));
                delete(version.keyValue().key()).ifPresent(deleted);
            }
            count += page.size();
            page = firstVersions(new KeyRange(page.getLast().keyValue().key().successor(), range.end()));
        }
        return count;
    }

    /** Records a deletion of another store, even if the deleted version has been compacted there. Watches still read it. */
    public void importDeletion(Bytes key) {
        if (delete(key).isEmpty()) {
            change(
                    slot(key),
                    WatchEvent.Kind.DELETE,
                    new KeyValue(key, Bytes.EMPTY, 0, writing, 0, 0),
                    Optional.empty());
        }
    }

    /** A deletion reads its keys in pages, because a cursor must not be open while the overlay changes. */
    private List<Version> firstVersions(KeyRange range) {
        List<Version> page = new ArrayList<>();
        try (KeyCursor cursor = cursor(range)) {
            for (long bytes = 0; page.size() < PAGE_KEYS && bytes < PAGE_BYTES && cursor.next(); ) {
                page.add(cursor.version());
                bytes += page.getLast().keyValue().key().length();
            }
        }
        return page;
    }

    private void change(Slot slot, WatchEvent.Kind kind, KeyValue after, Optional<Version> next) {
        Optional<Version> previous = slot.now();
        WatchEvent event = new WatchEvent(
                kind, after, withPrevious && !hasWrittenStep ? previous.map(this::whole) : Optional.empty());
        events.add(event);
        eventBytes += CHANGE_OVERHEAD_BYTES + event.bytes();
        previous.ifPresent(this::end);
        sortedBefore = lastKey.isEmpty() || lastKey.compareTo(after.key()) >= 0 ? 0 : sortedBefore + 1;
        lastKey = after.key();
        Rows.Change change = new Rows.Change(
                kind,
                after,
                previous.map(Version::revision).orElse(0L),
                previous.map(Version::sequence).orElse(0),
                counters.dead(),
                sortedBefore);
        batch.put(
                ColumnFamily.CHANGES,
                Rows.changeKey(writing, sequence++),
                Rows.changeHead(change),
                after.value().array());
        leases.move(after.key(), previous.map(old -> old.keyValue().lease()).orElse(0L), after.lease());
        slot.replace(next, writing);
        counters.advance(writing);
        long unwrittenBytes = eventBytes + (long) BATCH_COPIES * batch.length();
        // The first step costs a checkpoint, so it is large. Smaller ones leave the garbage collector less to copy.
        if (unwrittenBytes < (hasWrittenStep ? stepBytes / 4 : stepBytes)) {
            memory.forChanges(unwrittenBytes);
        } else {
            writeStep();
        }
    }

    private void writeStep() {
        finish();
        writeBatch.run();
        batch.clear();
        slots.clear();
        events.clear();
        eventBytes = 0;
        hasWrittenStep = true;
        leases.changesWritten();
        counters.changesWritten();
        memory.changesWritten();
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
     * Returns the size of all versions superseded up to the revision, which a compaction there frees. The last change up to it
     * records this, unless it is so old that the previous compaction has counted and perhaps removed it.
     */
    long deadUpTo(long revision) {
        Invariant.check(revision <= counters.revision(), "revision %d is a future revision", revision);
        for (int i = events.size() - 1; i >= 0; i--) {
            if (events.get(i).revision() <= revision) {
                return counters.deadAfter(i);
            }
        }
        byte[] from = Rows.changeKey(counters.compacted(), 0);
        byte[] to = Rows.changeKey(revision + 1, 0);
        try (Scan scan = stored.scan(ColumnFamily.CHANGES, from, to)) {
            scan.seekBack(to);
            boolean counts = scan.isValid() && Rows.changeRevision(scan.key()) > counters.compacted();
            return counts ? Rows.change(scan.key(), scan.value()).deadBytes() : counters.reclaimed();
        }
    }

    /** Puts the newest version of every changed key into the batch. */
    public void finish() {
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

    @Override
    public void close() {
        memory.close();
    }
}

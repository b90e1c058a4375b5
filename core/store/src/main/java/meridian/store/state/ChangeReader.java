package meridian.store.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.StoreError.TooManyEvents;
import meridian.store.WatchEvent;
import meridian.store.Watcher;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.MemoryBudget;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;

/**
 * Reads the events of a key range from the history, in whole revisions. A revision may have millions of changes: those outside the range
 * are skipped without reading them all, and those inside it are limited by {@link TooManyEvents#BYTES_MAX}.
 *
 * @param previousFrom the first revision whose events include previous values
 */
record ChangeReader(Stored stored, KeyRange range, long previousFrom, MemoryBudget.Reservation memory) {
    /** A read ends with the revision in which it has scanned this many changes, so that it returns quickly even if none matches. */
    private static final int CHANGES_SCANNED_MAX = 10_000;

    /** Fewer changes than this are scanned rather than skipped. */
    private static final int SKIP_MIN = 64;

    /** A revision with this many events is checked for being far too large, so that each of many watchers is refused cheaply. */
    private static final int PROBE_AFTER_EVENTS = 1000;

    /** This many events exceed the limit, even with empty keys. */
    private static final int EVENTS_MAX = (int) (TooManyEvents.BYTES_MAX / WatchEvent.OVERHEAD_BYTES);

    /** The events of small keys take about three times their size on the heap. */
    private static final long HEAP_BYTES_MAX = 3 * TooManyEvents.BYTES_MAX;

    /** Reads the revisions from {@code from} up to and including {@code to}, or fewer once the events exceed {@code maxBytes}. */
    Reply<Watcher.Batch> read(long from, long to, int maxBytes, Reply.Header header) {
        List<WatchEvent> events = new ArrayList<>();
        long bytes = 0;
        long revision = from;
        int eventsBefore = 0;
        long bytesBefore = 0;
        try (Scan scan = stored.scan(
                ColumnFamily.CHANGES, Rows.changeKey(Math.min(from, to + 1), 0), Rows.changeKey(to + 1, 0))) {
            for (int count = 0; scan.isValid(); scan.next(), count++) {
                byte[] rowKey = scan.key();
                long next = Rows.changeRevision(rowKey);
                if (next != revision) {
                    if (bytes >= maxBytes || count >= CHANGES_SCANNED_MAX) {
                        return new Reply.Done<>(new Watcher.Batch(events, next - 1), header);
                    }
                    revision = next;
                    eventsBefore = events.size();
                    bytesBefore = bytes;
                }
                Rows.Change change = Rows.change(rowKey, scan.value());
                if (!range.contains(change.keyValue().key())) {
                    skip(scan, change, Rows.changeSequence(rowKey));
                    continue;
                }
                events.add(event(change));
                bytes += events.getLast().bytes();
                if (events.size() == PROBE_AFTER_EVENTS && eventsBefore == 0) {
                    Optional<TooManyEvents> refusal = probe(revision, Rows.changeSequence(rowKey));
                    if (refusal.isPresent()) {
                        return new Reply.Refused<>(refusal.get());
                    }
                }
                memory.forResults(bytes - bytesBefore, HEAP_BYTES_MAX);
                if (bytes - bytesBefore > TooManyEvents.BYTES_MAX) {
                    return eventsBefore == 0
                            ? new Reply.Refused<>(TooManyEvents.of(events))
                            : new Reply.Done<>(
                                    new Watcher.Batch(List.copyOf(events.subList(0, eventsBefore)), revision - 1),
                                    header);
                }
            }
        }
        return new Reply.Done<>(new Watcher.Batch(events, to), header);
    }

    /**
     * Moves the scan from a change outside the range to a later one, if all changes between them are outside it too. A bulk deletion is
     * sorted by key, so that follows from the keys at both ends. The distance doubles while this succeeds.
     */
    private void skip(Scan scan, Rows.Change change, int sequence) {
        if (change.sortedBefore() % SKIP_MIN != 0) {
            return;
        }
        long revision = change.keyValue().modRevision();
        boolean isBehind = change.keyValue().key().compareTo(range.start()) >= 0;
        for (int distance = Integer.highestOneBit(change.sortedBefore()); distance >= SKIP_MIN; distance /= 2) {
            Optional<Rows.Change> ahead = stored.findChange(revision, sequence + distance - 1);
            if (ahead.isPresent() && ahead.get().sortedBefore() >= distance - 1) {
                Bytes key = ahead.get().keyValue().key();
                if (isBehind || key.compareTo(range.start()) < 0) {
                    scan.seek(Rows.changeKey(revision, sequence + distance - 1));
                    return;
                }
            }
        }
    }

    /** Returns the error if a change in the range is followed by too many sorted ones that are all in the range. */
    private Optional<TooManyEvents> probe(long revision, int sequence) {
        return stored.findChange(revision, sequence + EVENTS_MAX)
                .filter(last -> last.sortedBefore() >= EVENTS_MAX
                        && range.contains(last.keyValue().key()))
                .map(_ -> new TooManyEvents(
                        revision,
                        stored.change(revision, sequence + EVENTS_MAX / 2)
                                .keyValue()
                                .key()));
    }

    private WatchEvent event(Rows.Change change) {
        Optional<KeyValue> previous = change.keyValue().modRevision() >= previousFrom && change.hasPrevious()
                ? Optional.of(stored.change(change.previousRevision(), change.previousSequence())
                        .keyValue())
                : Optional.empty();
        return new WatchEvent(change.kind(), change.keyValue(), previous);
    }
}

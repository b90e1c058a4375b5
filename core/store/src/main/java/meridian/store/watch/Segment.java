package meridian.store.watch;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.store.WatchEvent;

/**
 * A batch of events in revision order, with whole revisions only.
 *
 * <p>One segment is shared by the queues of all matching watchers, so its bytes count once while it is referenced.
 */
public final class Segment {
    private final List<WatchEvent> events;
    private final long revision;
    private final long bytes;
    private final AtomicInteger holders = new AtomicInteger();

    /** @param revision there are no other events up to this revision; at least that of the last event */
    Segment(List<WatchEvent> events, long revision) {
        this.events = events;
        this.revision = revision;
        this.bytes = WatchEvent.bytes(events);
    }

    List<WatchEvent> events() {
        return events;
    }

    long revision() {
        return revision;
    }

    long bytes() {
        return bytes;
    }

    /** Adds a reference; true if it is the first. */
    boolean hold() {
        return holders.getAndIncrement() == 0;
    }

    /** True if this was the last reference. */
    boolean release() {
        return holders.decrementAndGet() == 0;
    }

    /** The events after a revision. */
    List<WatchEvent> after(long seen) {
        int from = 0;
        while (from < events.size() && events.get(from).revision() <= seen) {
            from++;
        }
        return from == 0 ? events : events.subList(from, events.size());
    }

    /** As many of the first events as fit, but whole revisions. */
    public static List<WatchEvent> fitting(List<WatchEvent> events, long maxBytes) {
        long bytes = 0;
        int whole = 0;
        for (int i = 0; i < events.size(); i++) {
            if (i > 0 && events.get(i).revision() != events.get(i - 1).revision()) {
                whole = i;
            }
            bytes += events.get(i).bytes();
            if (bytes > maxBytes) {
                return events.subList(0, whole);
            }
        }
        return events;
    }

    /** The events of the first revision. */
    public static List<WatchEvent> first(List<WatchEvent> events) {
        int end = 1;
        while (end < events.size()
                && events.get(end).revision() == events.getFirst().revision()) {
            end++;
        }
        return events.subList(0, end);
    }
}

package meridian.testkit.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import meridian.base.Bytes;

/**
 * Checks a lock's history: fencing tokens increase, only the head of the queue was granted the lock, and only the
 * holder's writes were applied.
 */
public final class LockChecker {
    private static final long NO_HOLDER = 0;

    private final List<Held> holds;
    private final List<Write> writes;
    private final List<Event> events;

    /** The head of the queue, by starting revision. */
    private final NavigableMap<Long, Long> holders = new TreeMap<>(Map.of(0L, NO_HOLDER));

    private final Set<Bytes> written = new HashSet<>();

    /** @param events all changes of the queue and the guarded key, in order */
    public LockChecker(List<Held> holds, List<Write> writes, List<Event> events) {
        this.holds = List.copyOf(holds);
        this.writes = List.copyOf(writes);
        this.events = List.copyOf(events);
        replay();
    }

    /**
     * A reported acquisition.
     *
     * @param fence the create revision of its key
     * @param revision at which it was seen to hold the lock
     * @param requested when it was requested, by one clock for all users, like {@code responded}
     */
    public record Held(String who, Bytes key, long fence, long revision, long requested, long responded) {}

    /** A fenced write of the guarded key. */
    public record Write(long fence, Bytes value, Completion ending) {}

    /** The outcome of a write, as far as its sender knows. */
    public enum Completion {
        DONE,
        REFUSED,
        UNKNOWN
    }

    /** An event in the store's history. */
    public sealed interface Event {
        long revision();

        /** A key joined the queue. */
        record Came(Bytes key, long revision) implements Event {}

        /** A key left the queue. */
        record Gone(Bytes key, long revision) implements Event {}

        /** @param value known to be written once at most */
        record Written(long fence, Bytes value, long revision) implements Event {}
    }

    private void replay() {
        Map<Bytes, Long> created = new HashMap<>();
        NavigableMap<Long, Bytes> line = new TreeMap<>();
        for (Event event : events) {
            switch (event) {
                case Event.Came(Bytes key, long revision) -> {
                    created.put(key, revision);
                    line.put(revision, key);
                }
                case Event.Gone(Bytes key, long _) -> {
                    Long since = created.remove(key);
                    if (since != null) {
                        line.remove(since);
                    }
                }
                case Event.Written(long _, Bytes value, long _) -> written.add(value);
            }
            holders.put(event.revision(), line.isEmpty() ? NO_HOLDER : line.firstKey());
        }
    }

    /** Throws on a violation. */
    public void require() {
        requireGrowingFences();
        requireTrueHolds();
        requireHoldersWrite();
        requireWritesAsReported();
    }

    /** Fencing tokens are unique, and increase in real-time order. */
    public void requireGrowingFences() {
        Set<Long> seen = new HashSet<>();
        for (Held held : holds) {
            require(seen.add(held.fence), "two holders got the same fencing token: %s", held);
            for (Held earlier : holds) {
                require(
                        earlier.responded >= held.requested || earlier.fence < held.fence,
                        "a smaller fencing token was issued later: %s after %s",
                        held,
                        earlier);
            }
        }
    }

    /** Each reported holder was the head of the queue at that revision. */
    public void requireTrueHolds() {
        for (Held held : holds) {
            long holder = holderAt(held.revision);
            require(holder == held.fence, "acquired while the holder was %d: %s", holder, held);
        }
    }

    /** Only the current holder wrote the guarded key. */
    public void requireHoldersWrite() {
        long greatest = NO_HOLDER;
        for (Event event : events) {
            if (event instanceof Event.Written(long fence, Bytes _, long revision)) {
                long holder = holderAt(revision);
                require(holder == fence, "written while the holder was %d: %s", holder, event);
                require(fence >= greatest, "written after a write with fence %d: %s", greatest, event);
                greatest = fence;
            }
        }
    }

    /** Acknowledged writes were applied, and refused ones were not. */
    public void requireWritesAsReported() {
        for (Write write : writes) {
            boolean isThere = written.contains(write.value);
            require(isThere || write.ending != Completion.DONE, "was acknowledged, but is absent: %s", write);
            require(!isThere || write.ending != Completion.REFUSED, "was refused, but is present: %s", write);
        }
    }

    private long holderAt(long revision) {
        return holders.floorEntry(revision).getValue();
    }

    private static void require(boolean holds, String format, Object... arguments) {
        if (!holds) {
            throw new AssertionError(String.format(format, arguments));
        }
    }
}

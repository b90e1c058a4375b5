package meridian.store.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Lease deadlines on the leader's ticker. A lease whose expiry was proposed is <em>ending</em>: it stays in the table,
 * but its deadline is frozen until {@link #keep} reports that it did not expire after all.
 */
final class LeaseDeadlines {
    private final Map<Long, Held> byId = new HashMap<>();
    private final TreeSet<Held> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Held::deadline).thenComparingLong(Held::id));

    /** Starts the lease's TTL, even if the lease already exists. */
    void start(long id, Duration timeToLive, long now) {
        end(id);
        insert(new Held(id, timeToLive, now + nanos(timeToLive), false));
    }

    int size() {
        return byId.size();
    }

    boolean has(long id) {
        return byId.containsKey(id);
    }

    boolean isExpiring(long id) {
        Held held = byId.get(id);
        return held != null && held.ending;
    }

    /** Resets the lease's TTL; empty if there is no such lease or it is ending. */
    Optional<Duration> renew(long id, long now) {
        Held held = byId.get(id);
        if (held == null || held.ending) {
            return Optional.empty();
        }
        start(id, held.timeToLive, now);
        return Optional.of(held.timeToLive);
    }

    /** How long the lease has left; not less than zero. */
    Optional<Duration> remaining(long id, long now) {
        return Optional.ofNullable(byId.get(id)).map(held -> Duration.ofNanos(Math.max(0, held.deadline - now)));
    }

    void end(long id) {
        Held held = byId.remove(id);
        if (held != null) {
            byDeadline.remove(held);
        }
    }

    /** Takes up to {@code max} overdue leases and marks them as ending. */
    List<Long> takeDue(long now, int max) {
        List<Long> due = new ArrayList<>();
        while (due.size() < max && !byDeadline.isEmpty() && byDeadline.getFirst().deadline <= now) {
            Held held = byDeadline.removeFirst();
            byId.put(held.id, new Held(held.id, held.timeToLive, held.deadline, true));
            due.add(held.id);
        }
        return due;
    }

    /** The expiry was not applied: the leases are overdue, but may still be renewed. */
    void keep(List<Long> ids) {
        for (long id : ids) {
            Held held = byId.get(id);
            if (held != null && held.ending) {
                insert(new Held(id, held.timeToLive, held.deadline, false));
            }
        }
    }

    /** Extends all deadlines, for a period in which no renewal could be received. */
    void delay(Duration by) {
        List<Held> all = List.copyOf(byDeadline);
        byDeadline.clear();
        for (Held held : all) {
            insert(new Held(held.id, held.timeToLive, held.deadline + by.toNanos(), false));
        }
    }

    private void insert(Held held) {
        byId.put(held.id, held);
        byDeadline.add(held);
    }

    /** Distant deadlines are capped at 146 years, so that they stay comparable. */
    private static long nanos(Duration time) {
        return time.compareTo(Duration.ofNanos(Long.MAX_VALUE / 2)) < 0 ? time.toNanos() : Long.MAX_VALUE / 2;
    }

    private record Held(long id, Duration timeToLive, long deadline, boolean ending) {}
}

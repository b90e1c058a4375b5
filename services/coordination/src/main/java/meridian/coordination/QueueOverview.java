package meridian.coordination;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Store;

/**
 * Holders and waiters of all names in use. There is no list of names: they are found through the leases of the sessions
 * in their queues.
 */
public final class QueueOverview {
    /** Beyond this many sessions the overview is incomplete. */
    private static final int LEASES_MAX = 5_000;

    /** Concurrent queries, limited so as not to delay other clients. */
    private static final int CONCURRENT_REQUESTS = 64;

    private final Store store;
    private final Map<Long, Store.LeaseStatus> leases = new HashMap<>();
    private final NavigableSet<Bytes> names = new TreeSet<>();

    private QueueOverview(Store store) {
        this.store = store;
    }

    /** A name's recipe, as inferred from its keys. */
    public enum Kind {
        LOCK,
        /** A read-write lock. */
        RW,
        SEMAPHORE,
        ELECTION,
        BARRIER
    }

    /** @param remaining of the session's lease; empty if unknown */
    public record Entry(KeyValue keyValue, Optional<Store.LeaseStatus> remaining) {}

    /** @param holders precede the waiters, in arrival order */
    public record Queue(Bytes name, Kind kind, List<Entry> holders, List<Entry> waiters) {
        public Queue {
            holders = List.copyOf(holders);
            waiters = List.copyOf(waiters);
        }
    }

    /**
     * Scans now, with one query per session, and blocks for the responses.
     *
     * @param store bound to the caller: unreadable keys are omitted
     */
    public static QueueOverview read(Store store) {
        QueueOverview overview = new QueueOverview(store);
        if (store.leases().join() instanceof Reply.Done<List<Long>>(List<Long> all, Reply.Header _)) {
            List<Long> requested = all.subList(0, Math.min(all.size(), LEASES_MAX));
            for (int i = 0; i < requested.size(); i += CONCURRENT_REQUESTS) {
                overview.collect(requested.subList(i, Math.min(requested.size(), i + CONCURRENT_REQUESTS)));
            }
        }
        return overview;
    }

    private void collect(List<Long> ids) {
        List<CompletableFuture<Reply<Store.LeaseStatus>>> requested =
                ids.stream().map(id -> store.leaseStatus(id, true)).toList();
        for (CompletableFuture<Reply<Store.LeaseStatus>> each : requested) {
            if (each.join() instanceof Reply.Done<Store.LeaseStatus>(Store.LeaseStatus lease, Reply.Header _)) {
                leases.put(lease.id(), lease);
                lease.keys().forEach(key -> Keys.nameOf(key, lease.id()).ifPresent(names::add));
            }
        }
    }

    /** All names in order. */
    public NavigableSet<Bytes> names() {
        return names;
    }

    /** Empty if the queue is now empty, or the caller may not read it. */
    public Optional<Queue> queue(Bytes name) {
        return QueueSnapshot.read(store, Keys.of(name)).join()
                                instanceof Reply.Done<QueueSnapshot>(QueueSnapshot snapshot, Reply.Header _)
                        && !snapshot.isEmpty()
                ? Optional.of(describe(name, snapshot))
                : Optional.empty();
    }

    private Queue describe(Bytes name, QueueSnapshot snapshot) {
        Kind kind = kind(snapshot);
        List<Entry> holders = new ArrayList<>();
        List<Entry> waiters = new ArrayList<>();
        for (KeyValue keyValue : snapshot.entries()) {
            Entry entry = new Entry(keyValue, Optional.ofNullable(leases.get(keyValue.lease())));
            (holds(kind, snapshot, keyValue) ? holders : waiters).add(entry);
        }
        return new Queue(name, kind, holders, waiters);
    }

    private static Kind kind(QueueSnapshot snapshot) {
        if (snapshot.quota().isSaid()) {
            return Kind.SEMAPHORE;
        }
        List<Bytes> values =
                snapshot.entries().stream().map(KeyValue::value).distinct().toList();
        if (values.contains(AcquireMode.SHARED) || values.contains(AcquireMode.BOTH)) {
            return Kind.RW;
        }
        if (values.equals(List.of(AcquireMode.EXCLUSIVE))) {
            return Kind.LOCK;
        }
        boolean isParty = values.size() == 1 && TxnOps.number(values.getFirst(), 0) > 0;
        return isParty && snapshot.rounds().parties().isPresent() ? Kind.BARRIER : Kind.ELECTION;
    }

    private static boolean holds(Kind kind, QueueSnapshot snapshot, KeyValue keyValue) {
        Ticket ticket = Ticket.of(keyValue);
        return switch (kind) {
            case LOCK, ELECTION -> snapshot.isFirst(ticket);
            case RW ->
                snapshot.isFirst(ticket)
                        || (keyValue.value().equals(AcquireMode.SHARED) && !snapshot.isAnyExclusiveBefore(ticket));
            case SEMAPHORE -> snapshot.quota().reaches(ticket);
            case BARRIER -> false;
        };
    }
}

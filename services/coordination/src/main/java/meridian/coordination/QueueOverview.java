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
 * Who holds and who waits, under all names that anybody uses now. There is no list of names: they are found by the leases of the
 * sessions that stand in their queues.
 */
public final class QueueOverview {
    /** Of more sessions the overview leaves some out. */
    private static final int LEASES_MAX = 5_000;

    /** As many as may be asked for at once without keeping others waiting. */
    private static final int ASKED_AT_ONCE = 64;

    private final Store store;
    private final Map<Long, Store.LeaseStatus> leases = new HashMap<>();
    private final NavigableSet<Bytes> names = new TreeSet<>();

    private QueueOverview(Store store) {
        this.store = store;
    }

    /** What a name stands for, as far as its keys tell. */
    public enum Kind {
        LOCK,
        /** A lock that some share. */
        RW,
        SEMAPHORE,
        ELECTION,
        BARRIER
    }

    /** @param remaining of the session's lease; nothing if it is not known */
    public record Entry(KeyValue keyValue, Optional<Store.LeaseStatus> remaining) {}

    /** @param holders are before the waiters, in the order in which they came */
    public record Queue(Bytes name, Kind kind, List<Entry> holders, List<Entry> waiters) {
        public Queue {
            holders = List.copyOf(holders);
            waiters = List.copyOf(waiters);
        }
    }

    /**
     * Looks now, which takes a moment for each session, and waits for the answers.
     *
     * @param store as whoever looks may use it: what they may not read is left out
     */
    public static QueueOverview read(Store store) {
        QueueOverview overview = new QueueOverview(store);
        if (store.leases().join() instanceof Reply.Done<List<Long>>(List<Long> all, Reply.Header _)) {
            List<Long> asked = all.subList(0, Math.min(all.size(), LEASES_MAX));
            for (int i = 0; i < asked.size(); i += ASKED_AT_ONCE) {
                overview.collect(asked.subList(i, Math.min(asked.size(), i + ASKED_AT_ONCE)));
            }
        }
        return overview;
    }

    private void collect(List<Long> ids) {
        List<CompletableFuture<Reply<Store.LeaseStatus>>> asked =
                ids.stream().map(id -> store.leaseStatus(id, true)).toList();
        for (CompletableFuture<Reply<Store.LeaseStatus>> each : asked) {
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

    /** Nothing if nobody stands there any more, or whoever looks may not know. */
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

package meridian.store.apply;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Store;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.LeaseRows;
import meridian.store.rocks.Stored;

/** The leases and their attached keys, as modified by the commands of one entry. */
public final class LeaseOverlay {
    private static final byte[] NOTHING = {};
    private static final int PAGE_BYTES = 32 << 10;

    private final Stored stored;
    private final BatchBuilder batch;
    private final Map<Long, Optional<Store.Lease>> changed = new HashMap<>();
    private final Map<Long, NavigableMap<Bytes, Boolean>> moved = new HashMap<>();
    private final List<Store.Lease> granted = new ArrayList<>();
    private final List<Long> ended = new ArrayList<>();

    public LeaseOverlay(Stored stored, BatchBuilder batch) {
        this.stored = stored;
        this.batch = batch;
    }

    Optional<Store.Lease> get(long id) {
        Optional<Store.Lease> known = changed.get(id);
        return known != null ? known : LeaseRows.lease(stored, id);
    }

    Store.Lease grant(long id, long seconds) {
        Store.Lease lease = new Store.Lease(id, Duration.ofSeconds(seconds));
        changed.put(id, Optional.of(lease));
        granted.add(lease);
        batch.put(ColumnFamily.LEASES, LeaseRows.leaseKey(id), LeaseRows.leaseRow(seconds));
        return lease;
    }

    /** Removes a lease whose keys are deleted. */
    void end(long id) {
        changed.put(id, Optional.empty());
        ended.add(id);
        batch.delete(ColumnFamily.LEASES, LeaseRows.leaseKey(id));
    }

    public List<Store.Lease> granted() {
        return granted;
    }

    public List<Long> ended() {
        return ended;
    }

    /** Returns the keys that are attached to the lease, in order. They are read in pages, and may be deleted while they are iterated. */
    public Iterable<Bytes> keys(long id) {
        return () -> new Iterator<>() {
            private Optional<Bytes> nextPage = Optional.of(Bytes.EMPTY);
            private NavigableSet<Bytes> page = new TreeSet<>();

            @Override
            public boolean hasNext() {
                while (page.isEmpty() && nextPage.isPresent()) {
                    Bytes start = nextPage.get();
                    List<Bytes> rows = LeaseRows.keys(stored, id, start, PAGE_BYTES);
                    nextPage = rows.isEmpty()
                            ? Optional.empty()
                            : Optional.of(rows.getLast().successor());
                    page = withMoves(id, rows, new KeyRange(start, nextPage.orElse(Bytes.EMPTY)));
                }
                return !page.isEmpty();
            }

            @Override
            public Bytes next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.removeFirst();
            }
        };
    }

    private NavigableSet<Bytes> withMoves(long id, List<Bytes> rows, KeyRange range) {
        NavigableSet<Bytes> keys = new TreeSet<>(rows);
        NavigableMap<Bytes, Boolean> moves =
                moved.getOrDefault(id, new TreeMap<>()).tailMap(range.start(), true);
        (range.hasEnd() ? moves.headMap(range.end()) : moves).forEach((key, attached) -> {
            if (attached) {
                keys.add(key);
            } else {
                keys.remove(key);
            }
        });
        return keys;
    }

    /** Forgets the moves, because the stored state has them now. */
    void changesWritten() {
        moved.clear();
    }

    /** Attaches a key to another lease; 0 is none. */
    void move(Bytes key, long from, long to) {
        if (from == to) {
            return;
        }
        if (from != 0) {
            batch.delete(ColumnFamily.LEASES, LeaseRows.attachedKey(from, key));
            moved(from).put(key, false);
        }
        if (to != 0) {
            batch.put(ColumnFamily.LEASES, LeaseRows.attachedKey(to, key), NOTHING);
            moved(to).put(key, true);
        }
    }

    private NavigableMap<Bytes, Boolean> moved(long id) {
        return moved.computeIfAbsent(id, _ -> new TreeMap<>());
    }
}

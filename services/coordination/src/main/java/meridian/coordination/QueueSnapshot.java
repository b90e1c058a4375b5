package meridian.coordination;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.WatchEvent;

/** The keys under one name in arrival order: the first ones hold, the others wait. */
final class QueueSnapshot {
    private static final long ENTRY_OVERHEAD_BYTES = 300;

    private final Keys keys;
    private final NavigableMap<Ticket, KeyValue> inOrder = new TreeMap<>();
    private final Map<Bytes, Ticket> places = new HashMap<>();
    private final NavigableSet<Ticket> exclusive = new TreeSet<>();
    private final PermitQuota quota = new PermitQuota(inOrder);
    private final BarrierGenerations rounds;
    private long reportedAt;
    private long bytes;

    QueueSnapshot(Keys keys, List<KeyValue> keyValues) {
        this.keys = keys;
        this.rounds = new BarrierGenerations(keys.round(), inOrder);
        keyValues.stream().filter(it -> !isSaid(it.key())).forEach(this::put);
        keyValues.stream().filter(it -> isSaid(it.key())).forEach(it -> send(it.key(), Optional.of(it)));
    }

    /** Reads holders and waiters linearizably. */
    static CompletableFuture<Reply<QueueSnapshot>> read(Store store, Keys keys) {
        return TxnOps.read(store, keys.all())
                .thenApply(outcome -> outcome.map(read -> new QueueSnapshot(keys, read.keyValues())));
    }

    /** Returns the ticket that the change removes, if any. */
    Optional<Ticket> apply(WatchEvent event) {
        KeyValue keyValue = event.keyValue();
        if (isSaid(keyValue.key())) {
            reportedAt = event.revision();
            send(keyValue.key(), event.kind() == WatchEvent.Kind.PUT ? Optional.of(keyValue) : Optional.empty());
            return Optional.empty();
        }
        return switch (event.kind()) {
            case DELETE -> remove(keyValue.key());
            case PUT -> {
                Optional<Ticket> before = Optional.ofNullable(places.get(keyValue.key()))
                        .filter(ticket -> !ticket.equals(Ticket.of(keyValue)));
                before.ifPresent(ticket -> remove(keyValue.key()));
                put(keyValue);
                yield before;
            }
        };
    }

    /** Whether it is a metadata key rather than a queue entry. */
    private boolean isSaid(Bytes key) {
        return key.equals(keys.permits()) || key.equals(keys.round());
    }

    private void send(Bytes key, Optional<KeyValue> what) {
        if (key.equals(keys.permits())) {
            quota.send(what);
        } else {
            rounds.send(what);
        }
    }

    private void put(KeyValue keyValue) {
        Ticket ticket = Ticket.of(keyValue);
        places.put(keyValue.key(), ticket);
        KeyValue before = inOrder.put(ticket, keyValue);
        if (before != null) {
            quota.remove(ticket, before);
            bytes -= size(before);
        }
        if (keyValue.value().equals(AcquireMode.SHARED)) {
            exclusive.remove(ticket);
        } else {
            exclusive.add(ticket);
        }
        quota.put(ticket, keyValue);
        bytes += size(keyValue);
    }

    private Optional<Ticket> remove(Bytes key) {
        Ticket ticket = places.remove(key);
        if (ticket == null) {
            return Optional.empty();
        }
        KeyValue gone = inOrder.remove(ticket);
        if (gone != null) {
            quota.remove(ticket, gone);
            bytes -= size(gone);
        }
        exclusive.remove(ticket);
        rounds.remove(ticket);
        return Optional.of(ticket);
    }

    private static long size(KeyValue keyValue) {
        return keyValue.key().length() + keyValue.value().length() + ENTRY_OVERHEAD_BYTES;
    }

    boolean contains(Ticket ticket) {
        return inOrder.containsKey(ticket);
    }

    Optional<KeyValue> find(Bytes key) {
        return Optional.ofNullable(places.get(key)).map(inOrder::get);
    }

    boolean isEmpty() {
        return inOrder.isEmpty();
    }

    /** The entries in arrival order. */
    List<KeyValue> entries() {
        return List.copyOf(inOrder.values());
    }

    Optional<KeyValue> first() {
        return Optional.ofNullable(inOrder.firstEntry()).map(Map.Entry::getValue);
    }

    boolean isFirst(Ticket ticket) {
        return !inOrder.isEmpty() && inOrder.firstKey().equals(ticket);
    }

    /** Whether there is an exclusive holder or waiter. */
    boolean isAnyExclusive() {
        return !exclusive.isEmpty();
    }

    /** Whether there is an exclusive waiter. */
    boolean isAnyExclusiveWaiting() {
        return !exclusive.isEmpty() && !isFirst(exclusive.last());
    }

    /** Whether there is an exclusive holder or waiter ahead of the ticket. */
    boolean isAnyExclusiveBefore(Ticket ticket) {
        return exclusive.lower(ticket) != null;
    }

    PermitQuota quota() {
        return quota;
    }

    BarrierGenerations rounds() {
        return rounds;
    }

    /** The last seen revision that changed the metadata. */
    long reportedAt() {
        return reportedAt;
    }

    /** Approximate memory size. */
    long bytes() {
        return bytes;
    }
}

package meridian.registry.replica;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.base.Bytes;
import meridian.cluster.Jobs;
import meridian.cluster.StateFollower;
import meridian.cluster.SystemState;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Row;
import meridian.registry.catalog.Snapshot;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;

/** This node's copy of the catalog, in memory. It follows the system state. No method blocks. */
public final class Replica implements AutoCloseable {
    private static final long APPLY_TIMEOUT_SECONDS = 7;

    private final SystemState state;
    private final List<Consumer<Change>> listeners = new CopyOnWriteArrayList<>();
    private final Set<Runnable> awaited = ConcurrentHashMap.newKeySet();
    private final StateFollower follower;
    private volatile Snapshot snapshot = Snapshot.EMPTY;
    private volatile boolean loaded;

    /**
     * @param reloaded whether anything may have changed; the sets are then empty
     * @param checks those that were written or deleted
     */
    public record Change(Snapshot snapshot, boolean reloaded, NavigableSet<Bytes> topics, Set<Ref> checks) {
        public boolean affects(Bytes topic) {
            Bytes first = topics.ceiling(topic);
            return reloaded || (first != null && first.startsWith(topic));
        }
    }

    public Replica(SystemState state, Jobs jobs) {
        this.state = state;
        this.follower = state.follow(jobs, this::apply);
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    public Catalog catalog() {
        return snapshot.catalog();
    }

    public boolean isLoaded() {
        return loaded;
    }

    /** Returns whether the registry has ever been written to. */
    public boolean isInUse() {
        return snapshot.index() > Snapshot.EMPTY.index();
    }

    /** Returns the cancel action. The listener must not block. */
    public Runnable onChange(Consumer<Change> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Completes when it is loaded, and has at least this index. */
    public CompletableFuture<Snapshot> at(long index) {
        CompletableFuture<Snapshot> reached = new CompletableFuture<>();
        Runnable check = () -> {
            if (loaded && snapshot.index() >= index) {
                reached.complete(snapshot);
            }
        };
        awaited.add(check);
        reached.whenComplete((_, _) -> awaited.remove(check));
        check.run();
        return reached.orTimeout(APPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Read barrier: completes when it has all writes that were acknowledged before the call. */
    public CompletableFuture<Snapshot> catchUp() {
        return state.submit(Transaction.of(RowStore.readIndex())).thenCompose(reply -> {
            if (!(reply instanceof Reply.Done<Store.TransactionResult> done)) {
                throw RegistryException.failed("No cluster leader");
            }
            Result.Read read = (Result.Read) done.value().results().getFirst();
            return at(RowStore.decodeIndex(read.keyValues().stream().findFirst().map(KeyValue::value)));
        });
    }

    private void apply(Map<Bytes, Optional<Bytes>> values, boolean complete) {
        Catalog next = complete ? Catalog.EMPTY : catalog();
        for (Map.Entry<Bytes, Optional<Bytes>> each : values.entrySet()) {
            if (!each.getKey().equals(RowStore.INDEX)) {
                next = each.getValue().isPresent()
                        ? next.with(RowStore.decode(each.getValue().get()))
                        : next.without(each.getKey());
            }
        }
        long index = RowStore.decodeIndex(values.getOrDefault(RowStore.INDEX, Optional.empty()));
        Change change = complete
                ? new Change(Snapshot.of(next, index), true, new TreeSet<>(), Set.of())
                : describe(values.keySet(), next, index);
        snapshot = change.snapshot;
        loaded = true;
        listeners.forEach(listener -> listener.accept(change));
        awaited.forEach(Runnable::run);
    }

    private Change describe(Set<Bytes> keys, Catalog next, long index) {
        NavigableSet<Bytes> topics = new TreeSet<>();
        Set<Ref> checks = new HashSet<>();
        for (Catalog catalog : List.of(catalog(), next)) {
            keys.stream().flatMap(key -> catalog.get(Row.class, key).stream()).forEach(stored -> {
                Snapshot.topicsOf(stored.row(), catalog).forEach(topics::add);
                stored.as(Check.class).ifPresent(check -> checks.add(check.row().ref()));
            });
        }
        return new Change(snapshot.next(next, index, topics), false, topics, checks);
    }

    @Override
    public void close() {
        follower.close();
    }
}

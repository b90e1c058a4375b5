package meridian.cache;

import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.cache.script.LibraryStore;
import meridian.cluster.SystemState;
import meridian.store.KeyValue;

/** The function libraries in the system state, so that they survive restarts and reach all shards and regions. */
final class ReplicatedLibraries implements LibraryStore, AutoCloseable {
    static final String NAME = "functions";
    private static final Bytes KEY = Bytes.utf8(NAME);

    private final SystemState state;
    private final Runnable unwatch;
    private volatile Bytes value = Bytes.EMPTY;

    ReplicatedLibraries(SystemState state) {
        this.state = state;
        this.unwatch = state.watch(NAME, this::refresh);
    }

    private synchronized void refresh() {
        value = state.get(KEY).map(KeyValue::value).orElse(Bytes.EMPTY);
    }

    @Override
    public Bytes get() {
        return value;
    }

    @Override
    public void update(UnaryOperator<Bytes> change) {
        state.catchUp();
        state.update(txn ->
                txn.put(KEY, change.apply(txn.get(KEY).map(KeyValue::value).orElse(Bytes.EMPTY))));
        state.catchUp();
        refresh();
    }

    @Override
    public void close() {
        unwatch.run();
    }
}

package meridian.cluster;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.GroupControl;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.SystemKeys;
import meridian.store.Transaction;
import meridian.store.watch.KeyRangeWatcher;

/** One component's keys in the default space. They are hidden from clients and included in backups. */
public final class SystemState extends Table {

    private final Store store;
    private final Bytes prefix;

    /** A store request failed. */
    public static final class Unavailable extends RuntimeException {
        private Unavailable(Reply<?> reply) {
            super("A request to the system state failed: " + reply);
        }
    }

    public SystemState(GroupControl group, String component) {
        this.store = group.storeWithSystemKeys();
        this.prefix = SystemKeys.key(component + "/");
    }

    /** Returns the values of the keys with this prefix, by key suffix. */
    public Map<String, String> texts(String name) {
        Map<String, String> texts = new TreeMap<>();
        all(KeyRange.prefix(Bytes.utf8(name)))
                .forEach(row -> texts.put(
                        row.key().toUtf8().substring(name.length()), row.value().toUtf8()));
        return texts;
    }

    /**
     * Calls the listener soon, and after each change of a key with this prefix, of which there should be few. Returns the cancel
     * action.
     */
    public Runnable watch(String name, Runnable listener) {
        return KeyRangeWatcher.follow(store, KeyRange.prefix(prefix.concat(Bytes.utf8(name))), _ -> listener.run())
                ::close;
    }

    /** Passes all keys and then each change to the listener, which suits a component with many keys. */
    public StateFollower follow(Jobs jobs, StateFollower.Listener listener) {
        return new StateFollower(store, prefix, jobs, listener);
    }

    @Override
    protected CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
        return submit(Transaction.of(new Operation.Read(query)))
                .thenApply(
                        reply -> reply.map(done -> (Result.Read) done.results().getFirst()));
    }

    @Override
    protected CompletableFuture<Reply<List<KeyValue>>> readLocal(KeyRange range, int limit) {
        return store.scan(below(prefix, range), limit).thenApply(reply -> reply.map(this::relative));
    }

    /** Executes a transaction on the component's keys. In its results, only reads have the component's prefix removed. */
    @Override
    public CompletableFuture<Reply<Store.TransactionResult>> submit(Transaction transaction) {

        return store.transact(transaction.map(prefix::concat, range -> below(prefix, range)))
                .thenApply(reply -> reply.map(done -> relative(done.succeeded(), done.results())));
    }

    private static KeyRange below(Bytes place, KeyRange range) {
        return new KeyRange(
                place.concat(range.start()),
                range.hasEnd()
                        ? place.concat(range.end())
                        : KeyRange.prefix(place).end());
    }

    private Store.TransactionResult relative(boolean succeeded, List<Result> results) {
        return new Store.TransactionResult(
                succeeded,
                results.stream()
                        .map(result -> result instanceof Result.Read read
                                ? new Result.Read(relative(read.keyValues()), read.count(), read.more())
                                : result)
                        .toList());
    }

    private List<KeyValue> relative(List<KeyValue> rows) {
        return rows.stream()
                .map(row -> new KeyValue(
                        relative(row.key()),
                        row.value(),
                        row.createRevision(),
                        row.modRevision(),
                        row.version(),
                        row.lease()))
                .toList();
    }

    private Bytes relative(Bytes key) {

        return Bytes.wrap(Arrays.copyOfRange(key.array(), prefix.length(), key.length()));
    }

    @Override
    protected RuntimeException failure(Reply<?> reply) {
        return new Unavailable(reply);
    }
}

package meridian.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.server.Tasks;
import meridian.store.Comparison;
import meridian.store.GroupControl;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.SystemKeys;
import meridian.store.Transaction;
import meridian.store.state.FeatureLevel;
import meridian.store.watch.KeyRangeWatcher;

/**
 * One component's keys in the default space, hidden from clients and included in backups.
 *
 * <p>Before feature level 4 components kept them among the clients' keys, below {@code meridian/COMPONENT/}. They stay there
 * while an older node may run, and are then migrated. Each access to the old place requires that the component's marker key
 * is absent, so the migration, which begins by writing it, loses no write.
 */
public final class SystemState extends Table {
    private static final Bytes MIGRATING = Bytes.utf8("migrating");
    private static final Bytes MIGRATED = Bytes.utf8("migrated");
    private static final int MIGRATION_KEYS = 50;
    private static final int MIGRATION_BYTES = 256 << 10;

    private final GroupControl group;
    private final Store store;
    private final Bytes marker;
    private final Bytes prefix;
    private final Bytes legacyPrefix;
    private final List<Bytes> legacyNames;

    private volatile boolean migrated;
    private CompletableFuture<?> migration = CompletableFuture.completedFuture(true);

    /** A store request failed. */
    public static final class Unavailable extends RuntimeException {
        private Unavailable(Reply<?> reply) {
            super("A request to the system state failed: " + reply);
        }
    }

    /** @param legacyNames prefixes of the keys that older versions have */
    public SystemState(GroupControl group, String component, List<String> legacyNames) {
        this.group = group;
        this.store = group.storeWithSystemKeys();
        this.marker = SystemKeys.key(component);
        this.prefix = SystemKeys.key(component + "/");
        this.legacyPrefix = legacyPrefix(component);
        this.legacyNames = legacyNames.stream().map(Bytes::utf8).toList();
        this.migrated = legacyNames.isEmpty();
    }

    private static Bytes legacyPrefix(String component) {
        return Bytes.utf8("meridian/" + component + "/");
    }

    /** Where a component's keys with this prefix can be in a snapshot. */
    public static Stream<KeyRange> locations(String component, String name) {
        return Stream.of(SystemKeys.key(component + "/"), legacyPrefix(component))
                .map(place -> KeyRange.prefix(place.concat(Bytes.utf8(name))));
    }

    /** The values of the keys with this prefix, by key suffix. */
    public Map<String, String> texts(String name) {
        Map<String, String> texts = new TreeMap<>();
        all(KeyRange.prefix(Bytes.utf8(name)))
                .forEach(row -> texts.put(
                        row.key().toUtf8().substring(name.length()), row.value().toUtf8()));
        return texts;
    }

    /**
     * Calls the listener soon, and after each change of a key with this prefix. For few keys. Returns the cancel
     * action.
     */
    public Runnable watch(String name, Runnable listener) {
        List<KeyRangeWatcher> watchers = (legacyNames.isEmpty() ? Stream.of(prefix) : Stream.of(prefix, legacyPrefix))
                .map(place -> KeyRangeWatcher.follow(
                        store, KeyRange.prefix(place.concat(Bytes.utf8(name))), _ -> listener.run()))
                .toList();
        return () -> watchers.forEach(KeyRangeWatcher::close);
    }

    /** For a component with many keys, and none from before feature level 4. */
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
        return isMigrated()
                ? store.scan(below(prefix, range), limit).thenApply(reply -> reply.map(this::relative))
                : read(RangeQuery.of(range).withLimit(limit).asSerializable())
                        .thenApply(reply -> reply.map(Result.Read::keyValues));
    }

    /** Only reads return keys without the component's prefix. */
    @Override
    public CompletableFuture<Reply<Store.TransactionResult>> submit(Transaction transaction) {
        if (isMigrated()) {
            return store.transact(transaction.map(prefix::concat, range -> below(prefix, range)))
                    .thenApply(reply -> reply.map(done -> relative(done.succeeded(), done.results())));
        }
        Transaction legacy =
                transaction.map(key -> legacyPlace(key).concat(key), range -> below(legacyPlace(range.start()), range));
        return store.transact(
                        new Transaction(List.of(markerIsAbsent()), List.of(new Operation.Nested(legacy)), List.of()))
                .thenCompose(reply -> reply instanceof Reply.Done<Store.TransactionResult> done
                                && !done.value().succeeded()
                        ? submitAfterMigration(transaction)
                        : CompletableFuture.completedFuture(reply.map(done -> {
                            Result.Nested nested =
                                    (Result.Nested) done.results().getFirst();
                            return relative(nested.succeeded(), nested.results());
                        })));
    }

    private CompletableFuture<Reply<Store.TransactionResult>> submitAfterMigration(Transaction transaction) {
        return sharedMigration()
                .handle((_, failure) -> failure)
                .thenCompose(failure -> failure == null
                        ? submit(transaction)
                        : CompletableFuture.completedFuture(Reply.notApplied(
                                Outcome.Refusal.NO_LEADER,
                                "failed to migrate the system state: " + failure.getMessage())));
    }

    private synchronized CompletableFuture<?> sharedMigration() {
        if (migration.isDone()) {
            migration = Tasks.run(this::moveKeys);
        }
        return migration;
    }

    /** Migrates the keys if the feature level allows it. Returns whether they are migrated. */
    public boolean migrate() {
        if (!isMigrated() && group.featureLevel() >= FeatureLevel.SYSTEM_STATE) {
            moveKeys();
        }
        return migrated;
    }

    /** Several nodes may do this at once, and any of them may stop. */
    private void moveKeys() {
        await(store.transact(
                new Transaction(List.of(markerIsAbsent()), List.of(Operation.Put.of(marker, MIGRATING)), List.of())));
        for (Bytes name : legacyNames) {
            List<Operation> moves = nextMoves(name);
            while (!moves.isEmpty() && whileMigrating(moves)) {
                moves = nextMoves(name);
            }
        }
        whileMigrating(List.of(Operation.Put.of(marker, MIGRATED)));
        await(group.catchUp());
        migrated = true;
    }

    private List<Operation> nextMoves(Bytes name) {
        await(group.catchUp());
        List<Operation> moves = new ArrayList<>();
        long bytes = 0;
        for (KeyValue row : await(store.scan(KeyRange.prefix(legacyPrefix.concat(name)), MIGRATION_KEYS))) {
            bytes += 2L * row.key().length() + row.value().length();
            if (bytes > MIGRATION_BYTES && !moves.isEmpty()) {
                break;
            }
            moves.add(Operation.Put.of(prefix.concat(relative(row.key())), row.value()));
            moves.add(new Operation.Delete(KeyRange.single(row.key()), false));
        }
        return moves;
    }

    private Comparison markerIsAbsent() {
        return new Comparison(
                KeyRange.single(marker), Comparison.Target.VERSION, Comparison.Relation.EQUAL, 0, Bytes.EMPTY);
    }

    private boolean whileMigrating(List<Operation> steps) {
        Comparison migrating = new Comparison(
                KeyRange.single(marker), Comparison.Target.VALUE, Comparison.Relation.EQUAL, 0, MIGRATING);
        return await(store.transact(new Transaction(List.of(migrating), steps, List.of())))
                .succeeded();
    }

    private boolean isMigrated() {
        if (!migrated
                && store.scan(KeyRange.single(marker), 1).join() instanceof Reply.Done<List<KeyValue>> done
                && done.value().stream().anyMatch(row -> row.value().equals(MIGRATED))) {
            migrated = true;
        }
        return migrated;
    }

    private Bytes legacyPlace(Bytes key) {
        return legacyNames.stream().anyMatch(key::startsWith) ? legacyPrefix : prefix;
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
        int start = (key.startsWith(prefix) ? prefix : legacyPrefix).length();
        return Bytes.wrap(Arrays.copyOfRange(key.array(), start, key.length()));
    }

    @Override
    protected RuntimeException failure(Reply<?> reply) {
        return new Unavailable(reply);
    }
}

package meridian.store.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.access.Access;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.raft.UnstartedMember;
import meridian.store.KeyBrowser;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.SystemKeys;
import meridian.store.Transaction;
import meridian.store.WatchEvent;
import meridian.store.Watcher;
import meridian.store.apply.LeaseOverlay;
import meridian.store.apply.RangeReader;
import meridian.store.apply.ShardState;
import meridian.store.apply.State;
import meridian.store.apply.StoreAuthorizer;
import meridian.store.apply.TransactionRunner;
import meridian.store.apply.WriteOverlay;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.KeyCursor;
import meridian.store.rocks.LeaseRows;
import meridian.store.rocks.MemoryBudget;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import meridian.store.rocks.ValueReader;

/** An immutable snapshot of the state at one revision. It must be closed: it keeps old files from being deleted. */
public final class View implements AutoCloseable {
    private static final long LEASE_KEYS_BYTES_MAX = 8L << 20;

    private final Database database;
    private final Stored stored;
    private final State state;
    private final Access access;
    private final ShardState shard;
    private final AtomicInteger readers = new AtomicInteger(1);

    /** Snapshots the current state; the caller holds the first reference. */
    View(Database database, State state, Access access, ShardState shard) {
        Invariant.check(database.hold(), "a view of a database that is closed");
        this.database = database;
        this.stored = Stored.frozen(database);
        this.state = state;
        this.access = access;
        this.shard = shard;
    }

    /** Adds a reference, to be released by another close. False if the view is already fully closed. */
    boolean hold() {
        return readers.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    public State state() {
        return state;
    }

    public long revision() {
        return state.revision();
    }

    public ShardState shard() {
        return shard;
    }

    /** See {@link ShardState#closed}. */
    public long closed(KeyRange keys) {
        return shard.closed(keys, revision());
    }

    /** The term of the last entry applied. */
    public long term() {
        return state.applied().term();
    }

    /** Reads below this revision are refused; 0 before the first compaction. */
    public long compactedRevision() {
        return state.compacted();
    }

    /** The group's effective quota in bytes; 0 before the first was set. */
    public long quota() {
        return state.quota();
    }

    /** Bytes of all keys and values readable at some revision; the quota applies to this. */
    public long size() {
        return state.size();
    }

    public List<UnstartedMember> unstarted() {
        return state.unstarted();
    }

    public List<Store.Alarm> alarms() {
        return state.alarms();
    }

    public Access access() {
        return access;
    }

    /** Authorizes the caller against this state. */
    public StoreAuthorizer authorizer(Caller caller) {
        return new StoreAuthorizer(access, caller, id -> new LeaseOverlay(stored, database.batch(0)).keys(id));
    }

    public Reply<Result.Read> read(Caller caller, RangeQuery query) {
        return authorizer(caller)
                .read(query.range())
                .<Reply<Result.Read>>map(Reply.Refused::new)
                .orElseGet(() -> read(query));
    }

    public Reply<Result.Read> read(RangeQuery query) {
        Optional<StoreError> refusal = refusal(query.revision());
        if (refusal.isPresent()) {
            return new Reply.Refused<>(refusal.get());
        }
        boolean past = query.revision() > 0 && query.revision() < revision();
        if (query.range().isSingle()) {
            Bytes key = query.range().start();
            return done(
                    RangeReader.single(past ? stored.at(key, query.revision()) : stored.latest(key), query, stored));
        }
        if (!past && query.countOnly() && query.range().equals(KeyRange.ALL)) {
            return done(new Result.Read(List.of(), state.keys(), false));
        }
        if (!past && query.countOnly() && query.range().equals(SystemKeys.OF_CLIENTS)) {
            try (KeyCursor system = stored.latest(SystemKeys.ALL)) {
                return done(new Result.Read(List.of(), state.keys() - RangeReader.count(system), false));
            }
        }
        return readRange(query, past);
    }

    public Reply<Store.TransactionResult> read(Caller caller, Transaction transaction) {
        return authorizer(caller)
                .refusal(transaction)
                .<Reply<Store.TransactionResult>>map(Reply.Refused::new)
                .orElseGet(() -> read(transaction));
    }

    /** Executes a read-only transaction on an overlay that is discarded. */
    public Reply<Store.TransactionResult> read(Transaction transaction) {
        try (WriteOverlay overlay = WriteOverlay.ofRead(stored, database, state)) {
            return new TransactionRunner(overlay).run(transaction, term());
        }
    }

    StateChecksum checksum(long bytesPerSecond) {
        return StateChecksum.of(stored, state, shard.range().orElse(KeyRange.ALL), bytesPerSecond);
    }

    /** See {@link MedianKey}. */
    public Optional<Bytes> median() {
        return MedianKey.of(stored);
    }

    RetainedChanges retainedChanges(long compacted) {
        return new RetainedChanges(stored, shard.range().orElseThrow(), compacted);
    }

    /** Returns whether there is a change between the compacted revision and this one, both included. */
    public boolean hasChangesUpTo(long revision) {
        try (Scan scan = stored.scan(
                ColumnFamily.CHANGES, Rows.changeKey(state.compacted(), 0), Rows.changeKey(revision + 1, 0))) {
            return scan.isValid();
        }
    }

    public List<KeyValue> scan(KeyRange range, int limit) {
        return scan(range, limit, 0, false);
    }

    /** @param revision 0 for the newest */
    public List<KeyValue> scan(KeyRange range, int limit, long revision, boolean keysOnly) {
        List<KeyValue> found = new ArrayList<>();
        try (KeyCursor cursor = revision == 0 ? stored.latest(range) : stored.past(range, revision);
                ValueReader values = new ValueReader(stored)) {
            while (found.size() < limit && cursor.next()) {
                found.add(keysOnly ? cursor.version().keyValue() : values.whole(cursor.version()));
            }
        }
        return found;
    }

    private Reply<Result.Read> readRange(RangeQuery query, boolean past) {
        try (KeyCursor cursor = past ? stored.past(query.range(), query.revision()) : stored.latest(query.range());
                ValueReader values = new ValueReader(stored);
                MemoryBudget.Reservation memory = database.heap().reservation()) {
            return RangeReader.readPage(cursor, query, values, memory::forResults)
                    .map(this::done)
                    .orElseGet(View::tooLarge);
        }
    }

    private static Reply<Result.Read> tooLarge() {
        long max = RangeReader.RESPONSE_BYTES_MAX;
        return new Reply.Refused<>(new StoreError.TooLarge(max + 1, max));
    }

    private <T> Reply<T> done(T value) {
        return new Reply.Done<>(value, new Reply.Header(revision(), term()));
    }

    /** Why the revision cannot be read, if it cannot. */
    public Optional<StoreError> refusal(long requested) {
        if (requested > revision()) {
            return Optional.of(new StoreError.FutureRevision(requested, revision()));
        }
        if (requested != 0 && requested < state.compacted()) {
            return Optional.of(new StoreError.Compacted(state.compacted()));
        }
        return Optional.empty();
    }

    public Optional<KeyValue> get(Bytes key) {
        return stored.latest(key).map(stored::whole);
    }

    public KeyBrowser.Listing list(KeyBrowser.ListQuery sample) {
        return new KeyListing(stored).list(sample, shard.range().orElse(KeyRange.ALL));
    }

    /** @param limit of versions, the newest first */
    public KeyBrowser.History history(Bytes key, int limit) {
        return new KeyListing(stored).history(key, limit, state.compacted());
    }

    /** All leases by id. */
    public List<Store.Lease> leases() {
        return LeaseRows.leases(stored);
    }

    public Optional<Store.Lease> lease(long id) {
        return LeaseRows.lease(stored, id);
    }

    /** Returns the keys that are attached to a lease, unless they are too many for one response. */
    public Reply<List<Bytes>> leaseKeys(long id) {
        List<Bytes> keys = LeaseRows.keys(stored, id, Bytes.EMPTY, LEASE_KEYS_BYTES_MAX);
        return keys.isEmpty()
                        || LeaseRows.keys(stored, id, keys.getLast().successor(), 1)
                                .isEmpty()
                ? done(keys)
                : new Reply.Refused<>(new StoreError.TooLarge(LEASE_KEYS_BYTES_MAX + 1, LEASE_KEYS_BYTES_MAX));
    }

    /**
     * Hashes all versions that can be read at some revision from the compacted one up to the given one (0: newest), and
     * the deletions among these revisions. Reads everything.
     */
    public Reply<Store.HashResult> hash(long revision) {
        Optional<StoreError> refusal = refusal(revision);
        if (refusal.isPresent()) {
            return new Reply.Refused<>(refusal.get());
        }
        long at = revision == 0 ? revision() : revision;
        long hash = VersionHash.of(stored, state.compacted(), at);
        return done(new Store.HashResult(hash, state.compacted(), at));
    }

    /**
     * The changes of a range from a revision on, always whole revisions, about {@code maxBytes} of them. The batch's
     * revision shows how far was scanned, which may be short of this view's even without events: call again from the
     * next revision. It refuses with {@link StoreError.TooManyEvents} if the first revision with events has too many.
     */
    public Reply<Watcher.Batch> changes(long fromRevision, KeyRange range, boolean withPrevious, int maxBytes) {
        if (fromRevision < state.compacted()) {
            return new Reply.Refused<>(new StoreError.Compacted(state.compacted()));
        }
        // A change at the compacted revision has no previous value, as in etcd.
        long previousFrom = withPrevious ? state.compacted() + 1 : Long.MAX_VALUE;
        try (MemoryBudget.Reservation memory = database.heap().reservation()) {
            return new ChangeReader(stored, range, previousFrom, memory)
                    .read(fromRevision, closed(range), maxBytes, new Reply.Header(revision(), term()));
        }
    }

    /** See {@link StoreMachine#exportRows}. */
    void exportRows(Consumer<byte[]> out) {
        StateRows.read(stored, out);
    }

    /**
     * All retained changes of client keys, in order, including a key's newest one if it predates the compacted
     * revision.
     */
    void forEachChange(BiConsumer<WatchEvent.Kind, KeyValue> consumer) {
        try (Scan scan = stored.sweep(ColumnFamily.CHANGES)) {
            for (; scan.isValid(); scan.next()) {
                Rows.Change change = Rows.change(scan.key(), scan.value());
                if (!SystemKeys.ALL.contains(change.keyValue().key())) {
                    consumer.accept(change.kind(), change.keyValue());
                }
            }
        }
    }

    @Override
    public void close() {
        int left = readers.decrementAndGet();
        Invariant.check(left >= 0, "a view was closed %d times too often", -(long) left);
        if (left == 0) {
            stored.close();
            database.release();
        }
    }
}

package meridian.store.shard;

import static meridian.store.Reply.unless;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.base.Ticker;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.store.Freshness;
import meridian.store.KeyBrowser;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reader;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Threads;
import meridian.store.Transaction;
import meridian.store.apply.ShardState;
import meridian.store.log.Part;
import meridian.store.log.StoreCodec;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/** Serves the routed requests of all nodes from one replica. */
public final class ReplicaServer implements AutoCloseable {
    private static final String CLOSED = "the replica was closed";
    private static final Duration RATE_WINDOW = Duration.ofSeconds(2);
    private static final Optional<StoreError> SEALED = Optional.of(new StoreError.Sealed());
    private static final Optional<StoreError> LOCKED = Optional.of(new StoreError.Locked(0));

    private final Store store;
    private final StoreMachine machine;
    private final Replicator log;
    private final Reader reader;
    private final Ticker ticker;
    private final ChangePolls polls;
    private final LongAdder requests = new LongAdder();
    private final RequestSample sample = new RequestSample();

    /** The writes are also sampled alone: many cheap reads must not cause a split after which each write is a two-phase commit. */
    private final RequestSample writes = new RequestSample();

    /** How to end each unfinished request. A log that is closed may never complete it. */
    private final Set<Runnable> unfinished = Collections.synchronizedSet(new LinkedHashSet<>());

    private volatile boolean closed;
    private long windowStart;
    private long requestsPerSecond;

    public ReplicaServer(
            Store store, StoreMachine machine, Replicator log, Reader reader, Threads threads, Ticker ticker) {
        this.store = store;
        this.machine = machine;
        this.log = log;
        this.reader = reader;
        this.ticker = ticker;
        this.polls = new ChangePolls(machine, reader, threads, ticker);
        this.windowStart = ticker.nanos();
    }

    Store store() {
        return store;
    }

    CompletableFuture<Outcome<Replicator.Applied>> submit(Command command, Urgency urgency) {
        requests.increment();
        Supplier<List<KeyRange>> keys = () -> RequestSample.keysOf(StoreCodec.decode(command.body()));
        sample.add(keys);
        writes.add(keys);
        return untilClosed(log.submit(command, urgency), Outcome.unknown(CLOSED));
    }

    private <T> CompletableFuture<T> untilClosed(CompletableFuture<T> request, T otherwise) {
        if (!request.isDone()) {
            Runnable end = () -> request.complete(otherwise);
            unfinished.add(end);
            request.whenComplete((_, _) -> unfinished.remove(end));
            if (closed) {
                end.run();
            }
        }
        return request;
    }

    @SuppressWarnings("unchecked") // Each case has the query's own result type.
    <T> CompletableFuture<Reply<T>> query(Caller caller, Freshness freshness, Query<T> query) {
        sample.add(() -> RequestSample.keysOf(query));
        CompletableFuture<?> reply = switch (query) {
            case Query.Range(RangeQuery range) ->
                read(freshness, range.range().isSingle(), view -> range(view, caller, range));
            case Query.First first -> read(freshness, false, view -> first(view, caller, first));
            case Query.Evaluate(Part part) ->
                read(freshness, part.transaction().equals(Transaction.EMPTY), view -> evaluate(view, caller, part));
            case Query.Changes changes -> polls.poll(caller, freshness, changes);
            case Query.Browse(KeyBrowser.ListQuery list) ->
                read(
                        freshness,
                        false,
                        view -> unless(
                                view.authorizer(caller).read(KeyRange.prefix(list.prefix())),
                                () -> done(view, view.list(list))));
            case Query.Versions(Bytes key, int limit) ->
                read(
                        freshness,
                        false,
                        view -> unless(
                                refusal(view, caller, KeyRange.single(key), 0),
                                () -> done(view, view.history(key, limit))));
            case Query.KeepAlive(long lease) -> store.as(caller).keepAlive(lease);
            case Query.TimeToLive(long lease, boolean withKeys) ->
                store.as(caller).leaseStatus(lease, withKeys);
            case Query.Leases() -> store.as(caller).leases();
            case Query.MayUse use -> store.as(caller).mayUse(use.action(), use.range(), use.lease());
            case Query.Describe(long closed) -> reader.read(freshness, false, view -> describe(view, closed));
            case Query.Median() -> read(freshness, false, view -> done(view, view.median()));
            case Query.RequestMedian() ->
                read(freshness, false, view -> done(view, sample.median().filter(key -> !writes.mostlySpan(key))));
        };
        return untilClosed((CompletableFuture<Reply<T>>) reply, Replies.unavailable(CLOSED));
    }

    private <T> CompletableFuture<Reply<T>> read(
            Freshness freshness, boolean isShort, Function<View, Reply<T>> question) {
        requests.increment();
        return reader.read(freshness, isShort, view -> unless(sealed(view), () -> question.apply(view)));
    }

    static Optional<StoreError> sealed(View view) {
        return SEALED.filter(_ -> view.shard().sealed());
    }

    private static <T> Reply<T> done(View view, T value) {
        return new Reply.Done<>(value, Reader.header(view));
    }

    private static Optional<StoreError> refusal(View view, Caller caller, KeyRange range, long revision) {
        return view.authorizer(caller)
                .read(range)
                .or(() -> view.refusal(revision))
                .or(() -> LOCKED.filter(
                        _ -> revision == 0 ? view.shard().blocks(Part.reading(range)) : view.closed(range) < revision));
    }

    private Reply<Store.RecentRead> range(View view, Caller caller, RangeQuery query) {
        return unless(
                refusal(view, caller, query.range(), query.revision()),
                () -> view.read(query)
                        .map(read -> new Store.RecentRead(read, store.age().orElse(Duration.ZERO))));
    }

    /** Locks behind the last key of a full page do not matter. */
    private static Reply<List<KeyValue>> first(View view, Caller caller, Query.First query) {
        return unless(view.authorizer(caller).read(query.range()).or(() -> view.refusal(query.revision())), () -> {
            List<KeyValue> found = view.scan(query.range(), query.limit(), query.revision(), query.keysOnly());
            KeyRange read = found.isEmpty() || found.size() < query.limit()
                    ? query.range()
                    : new KeyRange(query.range().start(), found.getLast().key().successor());
            return unless(refusal(view, caller, read, query.revision()), () -> done(view, found));
        });
    }

    private static Reply<Store.TransactionResult> evaluate(View view, Caller caller, Part part) {
        return unless(
                view.authorizer(caller)
                        .refusal(part)
                        .or(() -> LOCKED.filter(_ -> view.shard().blocks(part))),
                () -> view.read(part.transaction()));
    }

    private Reply<GroupReport> describe(View view, long closed) {
        return unless(
                closed == 0
                        ? Optional.empty()
                        : sealed(view).or(() -> refusal(view, Caller.NODE, KeyRange.ALL, closed)),
                () -> done(view, report(true, false)));
    }

    /** @param stalled see {@link Recovery#isStalled} */
    public GroupReport report(boolean withMembers, boolean stalled) {
        Replicator.Status group = log.status();
        boolean leads = group.role() == Role.LEADER;
        try (View view = machine.view()) {
            ShardState shard = view.shard();
            return new GroupReport(
                    group.self(),
                    leads,
                    group.term(),
                    group.committed(),
                    leads || withMembers ? group.members() : List.of(),
                    view.revision(),
                    view.compactedRevision(),
                    view.access().revision(),
                    view.alarms(),
                    machine.size(),
                    shard.sealed(),
                    shard.locks().size() + shard.decisions().size(),
                    leads && stalled,
                    requestsPerSecond());
        }
    }

    private synchronized long requestsPerSecond() {
        Duration window = ticker.since(windowStart);
        if (window.compareTo(RATE_WINDOW) >= 0) {
            requestsPerSecond = requests.sumThenReset() * 1000 / window.toMillis();
            windowStart = ticker.nanos();
        }
        return requestsPerSecond;
    }

    @Override
    public void close() {
        closed = true;
        List.copyOf(unfinished).forEach(Runnable::run);
    }
}

package meridian.store.shard;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.access.Access;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Urgency;
import meridian.raft.Replicator;
import meridian.raft.StateMachine;
import meridian.raft.UnstartedMember;
import meridian.store.Accounts;
import meridian.store.Freshness;
import meridian.store.KeyBrowser;
import meridian.store.KeyValue;
import meridian.store.NotPermitted;
import meridian.store.NotSupported;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.ReadOnly;
import meridian.store.Reply;
import meridian.store.RequestCheck;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.SystemKeys;
import meridian.store.Transaction;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.store.apply.StoreAuthorizer;
import meridian.store.lease.LeaseRequests;
import meridian.store.log.Part;
import meridian.store.log.ResultCodec;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCommand;
import meridian.store.watch.AuthorizedWatcher;
import meridian.store.watch.RefusedWatcher;

/**
 * A space whose replicas are on some of the nodes, bound to one caller. It works on every node, and outlives moves and splits. The groups
 * check permissions; this node only turns away unauthenticated clients.
 */
public final class RoutedStore implements Store {
    /** Keeps the arithmetic of the ticker from overflowing. */
    private static final Duration AGE_MAX = Duration.ofDays(3650);

    private final Shared shared;
    private final Router router;
    private final Layout.Keyspace space;
    private final Caller caller;
    private final BooleanSupplier isCanceled;

    private record Shared(
            Router router,
            Layout.Keyspace space,
            StoreConfig config,
            RequestCheck check,
            Supplier<Access> access,
            AtomicReference<Function<Bytes, Optional<String>>> outboxRefusal) {}

    /** @param access users and roles for the space's keys, as far as this node knows them */
    public RoutedStore(Router router, Layout.Keyspace space, StoreConfig config, Supplier<Access> access) {
        this(
                new Shared(
                        router,
                        space,
                        config,
                        new RequestCheck(config.requests()),
                        access,
                        new AtomicReference<>(_ -> Optional.empty())),
                Caller.NODE,
                () -> false);
    }

    private RoutedStore(Shared shared, Caller caller, BooleanSupplier isCanceled) {
        this.shared = shared;
        this.router = shared.router;
        this.space = shared.space;
        this.caller = caller;
        this.isCanceled = isCanceled;
    }

    @Override
    public Store as(Caller other) {
        return new RoutedStore(shared, other, isCanceled);
    }

    @Override
    public Store withCancellation(BooleanSupplier canceled) {
        return new RoutedStore(shared, caller, canceled);
    }

    @Override
    public Accounts accounts() {
        return router.system.store().as(caller).accounts();
    }

    @Override
    public boolean hasLeases() {
        return !space.sharded();
    }

    private StoreAuthorizer authorizer() {
        return new StoreAuthorizer(shared.access.get(), caller, _ -> List.of());
    }

    private void require(Function<StoreAuthorizer, Optional<StoreError>> need) {
        need.apply(authorizer()).ifPresent(error -> {
            throw new NotPermitted(error);
        });
    }

    private Call newCall() {
        return new Call(router, caller, shared.check, isCanceled);
    }

    /** This node may not have applied a recent grant, so it catches up before it refuses. */
    private <T> CompletableFuture<Reply<T>> call(
            Function<StoreAuthorizer, Optional<StoreError>> need, Function<Call, CompletableFuture<Reply<T>>> attempt) {
        Call call = newCall();
        Supplier<CompletableFuture<Reply<T>>> supported = () -> {
            try {
                return attempt.apply(call);
            } catch (NotSupported e) {
                return Replies.of(Replies.invalid(String.valueOf(e.getMessage())));
            }
        };
        return need.apply(authorizer()).isEmpty()
                ? call.retry(supported)
                : Replies.then(
                        router.system.catchUp(),
                        _ -> need.apply(authorizer()).map(Replies::<T>refused).orElseGet(() -> call.retry(supported)));
    }

    @Override
    public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
        return call(StoreAuthorizer::login, call -> {
            Optional<StoreError> refusal = shared.check.refusal(transaction);
            if (refusal.isPresent()) {
                return Replies.refused(refusal.get());
            }
            return space.sharded() && !isPlainPut(transaction)
                    ? new Coordinator(call, new Plan(call, space, transaction)).run(urgency, shared.outboxRefusal.get())
                    : Coordinator.refusal(space, transaction, call, shared.outboxRefusal.get())
                            .map(Replies::of)
                            .orElseGet(() -> forward(call, SystemKeys.hide(transaction), urgency));
        });
    }

    /** Recognises a single unconditional put. This most common request needs no plan. */
    private static boolean isPlainPut(Transaction transaction) {
        return transaction.comparisons().isEmpty()
                && transaction.otherwise().isEmpty()
                && transaction.then().size() == 1
                && transaction.then().getFirst() instanceof Operation.Put put
                && put.lease() == 0
                && !put.key().startsWith(Target.OTHER_SPACES);
    }

    private CompletableFuture<Reply<TransactionResult>> forward(Call call, Transaction transaction, Urgency urgency) {
        if (space.sharded() && transaction.then().getFirst() instanceof Operation.Put put) {
            GroupClient shard =
                    router.route(space, KeyRange.single(put.key())).getFirst().group();
            return call.submit(
                    shard,
                    new ShardCommand.Execute(call.age, router.seen(), new Part(transaction, List.of())),
                    urgency);
        }
        return ReadOnly.is(transaction)
                ? call.evaluate(
                        firstGroup(),
                        new Part(transaction, List.of()),
                        ReadOnly.isSerializable(transaction) ? Freshness.ANY : Freshness.LINEARIZABLE)
                : call.submit(firstGroup(), new StoreCommand.Transact(transaction), ResultCodec.TRANSACTION, urgency);
    }

    private GroupClient firstGroup() {
        return router.route(space, KeyRange.single(Bytes.EMPTY)).getFirst().group();
    }

    private List<Integer> groups() {
        return router.route(space, KeyRange.ALL).stream()
                .map(piece -> piece.group().number)
                .toList();
    }

    @Override
    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
        return read(query, query.serializable() ? Freshness.ANY : Freshness.LINEARIZABLE);
    }

    @Override
    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
        return read(query, within(lag));
    }

    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Freshness freshness) {
        return readRecent(query, freshness).thenApply(reply -> reply.map(RecentRead::read));
    }

    @Override
    public CompletableFuture<Reply<RecentRead>> readRecent(RangeQuery query, Duration maxAge) {
        return readRecent(query, within(maxAge))
                .thenApply(reply -> reply.map(
                        recent -> new RecentRead(recent.read(), Collections.min(List.of(maxAge, recent.age())))));
    }

    /** Includes the writes that were acknowledged longer ago than this. */
    public Freshness within(Duration age) {
        return new Freshness(
                router.ticker.nanos() - Collections.min(List.of(age, AGE_MAX)).toNanos(), 0);
    }

    private CompletableFuture<Reply<RecentRead>> readRecent(RangeQuery query, Freshness freshness) {
        return call(
                StoreAuthorizer::login,
                call -> shared.check
                        .refusal(query)
                        .map(Replies::<RecentRead>refused)
                        .orElseGet(() -> {
                            Target target = Target.of(call, space, query.range());
                            RangeReads reads = new RangeReads(call, target.space());
                            List<Router.Piece> pieces = router.route(target.space(), target.range());
                            if (query.revision() == 0
                                    && pieces.size() > 1
                                    && freshness.equals(Freshness.LINEARIZABLE)) {
                                return new Coordinator(
                                                call, new Plan(call, space, Transaction.of(new Operation.Read(query))))
                                        .run(Urgency.AT_ONCE, _ -> Optional.empty())
                                        .thenApply(reply -> RangeReads.fresh(reply.map(done ->
                                                (Result.Read) done.results().getFirst())));
                            }
                            var read = query.revision() > 0 && target.space().sharded()
                                    ? reads.past(query.over(target.range())).thenApply(RangeReads::fresh)
                                    : reads.newest(
                                            query.over(target.range()), pieces, freshness.atLeast(query.revision()));
                            return read.thenApply(reply ->
                                    reply.map(recent -> new RecentRead(target.rename(recent.read()), recent.age())));
                        }));
    }

    @Override
    public CompletableFuture<Reply<List<KeyValue>>> scan(KeyRange range, int limit) {
        return scan(range, limit, Freshness.ANY);
    }

    public CompletableFuture<Reply<List<KeyValue>>> scan(KeyRange range, int limit, Freshness freshness) {
        return new RangeReads(newCall(), space).first(SystemKeys.hide(range), limit, false, freshness);
    }

    /** Returns the first keys without their values. Unlike a range query, it does not count the others. */
    public CompletableFuture<Reply<List<KeyValue>>> scanKeys(KeyRange range, int limit, Freshness freshness) {
        return new RangeReads(newCall(), space).first(SystemKeys.hide(range), limit, true, freshness);
    }

    @Override
    public Watcher watch(WatchQuery query, Watcher.Listener listener) {
        Supplier<Optional<StoreError>> gate = () -> authorizer().read(query.range());
        long revision =
                router.leader(firstGroup().number).map(GroupReport::revision).orElse(1L);
        Optional<StoreError> refusal = gate.get();
        if (refusal.isPresent()) {
            return new RefusedWatcher(refusal.get(), revision);
        }
        if (Target.isElsewhere(space, caller, query.range())) {
            throw new NotSupported("the keys of another space must be watched in that space");
        }
        WatchQuery visible = new WatchQuery(
                SystemKeys.hide(query.range()),
                query.startRevision(),
                query.withPuts(),
                query.withDeletes(),
                query.withPrevious());
        return new AuthorizedWatcher(new RoutedWatcher(router, space, caller, visible, listener).start(revision), gate);
    }

    @Override
    public KeyBrowser browser() {
        return new RoutedBrowser(this::newCall, space);
    }

    @Override
    public void guardOutbox(Function<Bytes, Optional<String>> refusal) {
        require(StoreAuthorizer::admin);
        shared.outboxRefusal.set(refusal);
    }

    /** Shards are compacted independently, so in a sharded space it is no error to repeat a compaction. */
    @Override
    public CompletableFuture<Reply<Long>> compact(long revision) {
        StoreCommand command = new StoreCommand.Compact(revision);
        if (!space.sharded()) {
            return submit("compaction", command, ResultCodec.NUMBER);
        }
        return call(
                StoreAuthorizer::admin,
                call -> Replies.then(
                        new RangeReads(call, space).reached(revision, KeyRange.ALL),
                        _ -> call.toAll(
                                        space,
                                        KeyRange.ALL,
                                        piece -> Replies.then(
                                                piece.group().tick(revision),
                                                raised -> call.submit(
                                                                piece.group(),
                                                                command,
                                                                ResultCodec.NUMBER,
                                                                Urgency.AT_ONCE)
                                                        .thenApply(
                                                                reply -> Replies.is(reply, StoreError.Compacted.class)
                                                                        ? raised
                                                                        : Replies.idempotent(reply))))
                                .thenApply(reply -> reply.map(_ -> revision))));
    }

    private <T> CompletableFuture<Reply<T>> unsharded(
            String feature, Function<Call, CompletableFuture<Reply<T>>> attempt) {
        return call(StoreAuthorizer::login, call -> {
            requireUnsharded(feature);
            return attempt.apply(call);
        });
    }

    private void requireUnsharded(String feature) {
        if (space.sharded()) {
            throw new NotSupported(NotSupported.inShards(feature));
        }
    }

    private <T> CompletableFuture<Reply<T>> submit(String feature, StoreCommand command, ResultCodec.Of<T> codec) {
        return unsharded(feature, call -> call.submit(firstGroup(), command, codec, Urgency.AT_ONCE));
    }

    private <T> CompletableFuture<Reply<T>> leaseQuery(Query<T> query) {
        return unsharded("leases", _ -> firstGroup().query(caller, Freshness.LINEARIZABLE, query));
    }

    @Override
    public CompletableFuture<Reply<Lease>> grantLease(long id, Duration timeToLive) {
        return submit(
                "leases",
                LeaseRequests.grant(id, timeToLive, shared.config.leases(), router.randomness),
                ResultCodec.LEASE);
    }

    @Override
    public CompletableFuture<Reply<Long>> revokeLease(long id) {
        return submit("leases", new StoreCommand.RevokeLease(id), ResultCodec.NUMBER);
    }

    @Override
    public CompletableFuture<Reply<Lease>> keepAlive(long id) {
        return leaseQuery(new Query.KeepAlive(id));
    }

    @Override
    public CompletableFuture<Reply<LeaseStatus>> leaseStatus(long id, boolean withKeys) {
        return leaseQuery(new Query.TimeToLive(id, withKeys));
    }

    @Override
    public CompletableFuture<Reply<List<Long>>> leases() {
        return leaseQuery(new Query.Leases());
    }

    @Override
    public CompletableFuture<Reply<Boolean>> mayUse(Permission.Action action, KeyRange range, long lease) {
        return space.sharded()
                ? call(authorizer -> authorizer.use(action, range, 0), _ -> Replies.done(true, Reply.Header.NONE))
                : leaseQuery(new Query.MayUse(action, range, lease));
    }

    @Override
    public CompletableFuture<Reply<List<Alarm>>> alarm(AlarmChange change) {
        if (!space.sharded()) {
            return submit("alarms", new StoreCommand.ChangeAlarm(change), ResultCodec.ALARMS);
        }
        return call(
                StoreAuthorizer::login,
                _ -> change instanceof AlarmChange.ListAll
                        ? Replies.done(reported().quotaAlarm(), Reply.Header.NONE)
                        : Replies.of(Replies.invalid(
                                "the alarm of a sharded space ends by itself, after deletes and a compaction")));
    }

    /** Returns this node's replica, for the operations that etcd performs on a single member. */
    private Store localReplica(String feature) {
        requireUnsharded(feature);
        return router.replica(firstGroup().number)
                .map(replica -> replica.store().as(caller))
                .orElseThrow(() -> new NotSupported(
                        "this node has no replica of the space: see meridian space show " + space.name()));
    }

    @Override
    public CompletableFuture<Reply<HashResult>> hash(long revision) {
        return call(StoreAuthorizer::admin, _ -> localReplica("hash").hash(revision));
    }

    @Override
    public StateMachine.Snapshot snapshot() {
        require(StoreAuthorizer::admin);
        return localReplica("snapshot file (meridian backup includes it)").snapshot();
    }

    @Override
    public void defragment() {
        require(StoreAuthorizer::admin);
        groups().forEach(group ->
                router.replica(group).ifPresent(replica -> replica.store().defragment()));
    }

    private RoutedStatus reported() {
        return new RoutedStatus(
                router,
                space,
                caller,
                groups().stream()
                        .flatMap(group -> router.leader(group).stream())
                        .toList());
    }

    @Override
    public StoreStatus status() {
        return reported().status();
    }

    @Override
    public Replicator.Status group() {
        return reported().group();
    }

    @Override
    public Load load() {
        require(StoreAuthorizer::login);
        return new Load(Replicator.Load.idle(), 0, 0, 0, 0, router.watches.load());
    }

    private static <T> CompletableFuture<Reply<T>> placedAutomatically() {
        return Replies.of(Replies.invalid(
                "the replicas and leaders of this space are placed automatically: see meridian space move"));
    }

    @Override
    public CompletableFuture<Reply<Members>> addMember(UnstartedMember member) {
        return placedAutomatically();
    }

    @Override
    public CompletableFuture<Reply<Members>> removeMember(Address peer) {
        return placedAutomatically();
    }

    @Override
    public CompletableFuture<Reply<Members>> promoteMember(NodeId node) {
        return placedAutomatically();
    }

    @Override
    public CompletableFuture<Reply<NodeId>> transferLeadership(NodeId target) {
        return placedAutomatically();
    }

    /** The router is closed by its owner. */
    @Override
    public void close() {}
}

package meridian.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.base.Urgency;
import meridian.etcd.service.Members;
import meridian.raft.Member;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.raft.StateMachine;
import meridian.raft.UnstartedMember;
import meridian.store.Accounts;
import meridian.store.KeyBrowser;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.store.WatchQuery;
import meridian.store.Watcher;

/** A store with scripted responses, for failures that are rare in a real one. */
public final class ScriptedStore implements Store {
    static final NodeId SELF = new NodeId("n1");
    static final NodeId OTHER = new NodeId("n2");

    /** Whether the client has canceled the first request. */
    final CompletableFuture<BooleanSupplier> cancellation = new CompletableFuture<>();

    private volatile Caller lastCaller = Caller.NODE;
    private final AtomicBoolean failsToTellStatus = new AtomicBoolean();
    private volatile Optional<NodeId> leader = Optional.of(SELF);
    private volatile CompletableFuture<Reply<TransactionResult>> written = new CompletableFuture<>();
    private volatile CompletableFuture<Reply<Result.Read>> read = new CompletableFuture<>();
    private volatile CompletableFuture<Reply<Members>> changed = new CompletableFuture<>();
    private volatile Function<Watcher.Listener, Watcher> watchers = _ -> {
        throw new UnsupportedOperationException("no watcher in this test");
    };

    void lead(Optional<NodeId> newLeader) {
        leader = newLeader;
    }

    void failToTellStatusOnce() {
        failsToTellStatus.set(true);
    }

    boolean failsToTellStatus() {
        return failsToTellStatus.get();
    }

    void answerWrites(Reply<TransactionResult> outcome) {
        written = CompletableFuture.completedFuture(outcome);
    }

    void answerReads(CompletableFuture<Reply<Result.Read>> response) {
        read = response;
    }

    void answerChanges(Reply<Members> outcome) {
        changed = CompletableFuture.completedFuture(outcome);
    }

    void watchWith(Function<Watcher.Listener, Watcher> newWatchers) {
        watchers = newWatchers;
    }

    EndlessWatcher watchEndlessly(boolean inMemory) {
        EndlessWatcher watcher = new EndlessWatcher(inMemory);
        watchWith(listener -> {
            listener.ready(watcher);
            return watcher;
        });
        return watcher;
    }

    public static Member member(NodeId node, int port) {
        Address peer = new Address("127.0.0.1", port);
        return new Member(node, 1, peer, "http://127.0.0.1:1" + port, "http://127.0.0.1:2" + port, false);
    }

    @Override
    public Store as(Caller caller) {
        lastCaller = caller;
        return this;
    }

    @Override
    public Store withCancellation(BooleanSupplier isCanceled) {
        cancellation.complete(isCanceled);
        return this;
    }

    /** The most recent caller. */
    Caller lastCaller() {
        return lastCaller;
    }

    @Override
    public Accounts accounts() {
        return new OpenAccounts();
    }

    @Override
    public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
        return written;
    }

    @Override
    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
        return read;
    }

    @Override
    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
        return read;
    }

    @Override
    public CompletableFuture<Reply<Long>> compact(long revision) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<Lease>> grantLease(long id, Duration timeToLive) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<Long>> revokeLease(long id) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<Lease>> keepAlive(long id) {
        return CompletableFuture.completedFuture(
                new Reply.Done<>(new Lease(id, Duration.ofSeconds(id)), new Reply.Header(1, 1)));
    }

    @Override
    public CompletableFuture<Reply<LeaseStatus>> leaseStatus(long id, boolean withKeys) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<List<Long>>> leases() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Watcher watch(WatchQuery query, Watcher.Listener listener) {
        return watchers.apply(listener);
    }

    @Override
    public CompletableFuture<Reply<List<Alarm>>> alarm(AlarmChange change) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Reply<HashResult>> hash(long revision) {
        throw new UnsupportedOperationException();
    }

    @Override
    public KeyBrowser browser() {
        throw new UnsupportedOperationException();
    }

    @Override
    public StateMachine.Snapshot snapshot() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void defragment() {
        throw new UnsupportedOperationException();
    }

    @Override
    public StoreStatus status() {
        if (failsToTellStatus.getAndSet(false)) {
            throw new IllegalStateException("no status this time");
        }
        Replicator.Status group = new Replicator.Status(
                SELF,
                leader.equals(Optional.of(SELF)) ? Role.LEADER : Role.FOLLOWER,
                leader,
                7,
                new Position(7, 42),
                43,
                List.of(member(SELF, 4001), member(OTHER, 4002)),
                Duration.ZERO);
        Alarm alarm = new Alarm(OTHER, Alarm.Kind.CORRUPT);
        return new StoreStatus(
                group, new Members(group.members(), List.of()), 99, 0, 0, 1, 1_000, 500, 10_000, List.of(alarm));
    }

    @Override
    public Load load() {
        return new Load(Replicator.Load.idle(), 3, 1_000, 2, 0, new Watches(0, 0, 0));
    }

    @Override
    public CompletableFuture<Reply<Members>> addMember(UnstartedMember member) {
        return changed;
    }

    @Override
    public CompletableFuture<Reply<Members>> removeMember(Address peer) {
        return changed;
    }

    @Override
    public CompletableFuture<Reply<Members>> promoteMember(NodeId node) {
        return changed;
    }

    @Override
    public CompletableFuture<Reply<NodeId>> transferLeadership(NodeId target) {
        return CompletableFuture.completedFuture(new Reply.Done<>(target, Reply.Header.NONE));
    }

    @Override
    public void close() {}
}

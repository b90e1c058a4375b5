package meridian.store;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.Limit;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Urgency;
import meridian.paxos.Change;
import meridian.paxos.Content;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.raft.StateMachine;
import meridian.raft.UnstartedMember;
import meridian.store.apply.RegisterTransaction;
import meridian.store.apply.StoreAuthorizer;
import meridian.store.apply.TransactionCheck;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;

/** A Paxos space, bound to one caller. The receiving node checks permissions, limits and quota. */
public final class RegisterStore implements Store {
    /** Values are sent in full in each round, and by each acceptor. */
    private static final int REQUEST_BYTES_MAX = 64 << 10;

    /** Each step may add the value to the response. */
    private static final int STEPS_MAX = 16;

    /** How long a node may use users and roles that it could not confirm. */
    private static final Duration USERS_AGE_MAX = Duration.ofMinutes(1);

    private final Shared shared;
    private final Caller caller;

    private record Shared(Registers registers, Store first, StoreConfig config, Semaphore ranges) {}

    /** @param first of the group that has the users and the members */
    public RegisterStore(Registers registers, Store first, StoreConfig config) {
        this(new Shared(registers, first, config, new Semaphore(config.reads().threads())), Caller.NODE);
    }

    private RegisterStore(Shared shared, Caller caller) {
        this.shared = shared;
        this.caller = caller;
    }

    @Override
    public Store as(Caller other) {
        return new RegisterStore(shared, other);
    }

    @Override
    public boolean hasLog() {
        return false;
    }

    @Override
    public Accounts accounts() {
        return shared.first.as(caller).accounts();
    }

    private StoreAuthorizer authorizer() {
        return new StoreAuthorizer(shared.registers.access(), caller, _ -> List.of());
    }

    @Override
    public CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency) {
        StoreAuthorizer authorizer = authorizer();
        Optional<StoreError> refusal = authorizer
                .login()
                .or(() -> new RequestCheck(shared.config.requests()).refusal(transaction))
                .or(() -> authorizer.refusal(transaction))
                .or(() -> tooLarge(transaction));
        if (refusal.isPresent()) {
            return refused(refusal.get());
        }
        if (transaction.anyPut(Outbox.ALL::contains)) {
            return lacks("outbox");
        }
        RegisterTransaction change = RegisterTransaction.of(transaction);
        Optional<String> lack = change.lack();
        if (lack.isPresent()) {
            return lacks(lack.get());
        }
        if (change.size() > STEPS_MAX) {
            return refused(new StoreError.TooManyOperations(change.size(), STEPS_MAX));
        }
        return !knowsUsers()
                ? usersUnknown()
                : propose(change)
                        .thenApply(outcome -> outcome instanceof Outcome.Applied<Change.Applied>(Change.Applied applied)
                                ? change.reply(applied)
                                : Reply.of(outcome, Reply.Header.NONE).failure());
    }

    /** Even a no-op change leaves a tombstone, so a full space reads first. */
    private CompletableFuture<Outcome<Change.Applied>> propose(RegisterTransaction change) {
        boolean reads = ReadOnly.is(change.transaction());
        if (!reads && !isFull()) {
            return shared.registers.change(change.key(), change);
        }
        return shared.registers
                .read(change.key())
                .thenCompose(read -> read instanceof Outcome.Applied<Content>(Content found)
                                && !reads
                                && !change.apply(found, 0).equals(found)
                        ? shared.registers.change(change.key(), change)
                        : CompletableFuture.completedFuture(read.map(content -> new Change.Applied(content, content))));
    }

    private boolean isFull() {
        return shared.config.quotaBytes() > 0 && shared.registers.bytes() >= shared.config.quotaBytes();
    }

    private boolean knowsUsers() {
        return shared.first
                .age()
                .filter(age -> age.compareTo(USERS_AGE_MAX) < 0)
                .isPresent();
    }

    private static <T> CompletableFuture<Reply<T>> usersUnknown() {
        return CompletableFuture.completedFuture(
                Reply.notApplied(Outcome.Refusal.NO_LEADER, "users and roles could not be confirmed for a minute"));
    }

    private Optional<StoreError> tooLarge(Transaction transaction) {
        int bytes = StoreCodec.encode(new StoreCommand.Transact(transaction)).length();
        if (bytes > REQUEST_BYTES_MAX) {
            return Optional.of(new StoreError.TooLarge(bytes, REQUEST_BYTES_MAX));
        }
        return isFull() && TransactionCheck.putBytes(transaction) > 0
                ? Optional.of(new StoreError.NoSpace(shared.registers.bytes(), shared.config.quotaBytes()))
                : Optional.empty();
    }

    @Override
    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
        if (query.range().isSingle()) {
            return transact(Transaction.of(new Operation.Read(query)))
                    .thenApply(reply ->
                            reply.map(done -> (Result.Read) done.results().getFirst()));
        }
        Optional<StoreError> refusal = authorizer().read(query.range());
        if (refusal.isPresent()) {
            return refused(refusal.get());
        }
        if (query.revision() > 0) {
            return lacks("past revisions");
        }
        if (!knowsUsers()) {
            return usersUnknown();
        }
        if (!shared.ranges.tryAcquire()) {
            return refused(new StoreError.TooManyRequests(
                    new Limit("store.reads.threads", shared.config.reads().threads())));
        }
        return new RegisterRange(shared.registers, query)
                .read(query.range())
                .whenComplete((_, _) -> shared.ranges.release());
    }

    @Override
    public CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag) {
        return read(query);
    }

    /** For clients that look for a leader, each node is one while it reaches a quorum. */
    @Override
    public StoreStatus status() {
        StoreStatus first = shared.first.as(caller).status();
        Replicator.Status nodes = first.group();
        boolean serves = shared.registers.hasQuorum();
        Replicator.Status group = new Replicator.Status(
                nodes.self(),
                serves ? Role.LEADER : Role.FOLLOWER,
                Optional.of(nodes.self()).filter(_ -> serves),
                0,
                new Position(0, 0),
                0,
                nodes.members(),
                Duration.ZERO);
        long bytes = shared.registers.bytes();
        return new StoreStatus(
                group,
                first.members(),
                1,
                0,
                first.accessRevision(),
                first.featureLevel(),
                bytes,
                bytes,
                shared.config.quotaBytes(),
                List.of());
    }

    @Override
    public Load load() {
        return new Load(Replicator.Load.idle(), 0, 0, 0, 0, new Watches(0, 0, 0));
    }

    @Override
    public CompletableFuture<Reply<List<Alarm>>> alarm(AlarmChange change) {
        return change instanceof AlarmChange.ListAll
                ? CompletableFuture.completedFuture(new Reply.Done<>(List.of(), Reply.Header.NONE))
                : lacks("alarms");
    }

    @Override
    public CompletableFuture<Reply<Long>> compact(long revision) {
        return lacks("past revisions");
    }

    @Override
    public CompletableFuture<Reply<HashResult>> hash(long revision) {
        return lacks("common revision");
    }

    @Override
    public CompletableFuture<Reply<Lease>> grantLease(long id, Duration timeToLive) {
        return lacks("leases");
    }

    @Override
    public CompletableFuture<Reply<Long>> revokeLease(long id) {
        return lacks("leases");
    }

    @Override
    public CompletableFuture<Reply<Lease>> keepAlive(long id) {
        return lacks("leases");
    }

    @Override
    public CompletableFuture<Reply<LeaseStatus>> leaseStatus(long id, boolean withKeys) {
        return lacks("leases");
    }

    @Override
    public CompletableFuture<Reply<List<Long>>> leases() {
        return lacks("leases");
    }

    @Override
    public CompletableFuture<Reply<Members>> addMember(UnstartedMember member) {
        return lacks("members");
    }

    @Override
    public CompletableFuture<Reply<Members>> removeMember(Address peer) {
        return lacks("members");
    }

    @Override
    public CompletableFuture<Reply<Members>> promoteMember(NodeId node) {
        return lacks("members");
    }

    @Override
    public CompletableFuture<Reply<NodeId>> transferLeadership(NodeId target) {
        return lacks("leader");
    }

    @Override
    public Watcher watch(WatchQuery query, Watcher.Listener listener) {
        throw new NotSupported(NotSupported.inPaxos("watches"));
    }

    @Override
    public KeyBrowser browser() {
        return new RegisterKeyBrowser(this);
    }

    @Override
    public StateMachine.Snapshot snapshot() {
        throw new NotSupported(NotSupported.inPaxos("snapshots"));
    }

    @Override
    public void defragment() {
        throw new NotSupported(NotSupported.inPaxos("history to give back"));
    }

    /** The registers are closed by their owner. */
    @Override
    public void close() {}

    private static <T> CompletableFuture<Reply<T>> lacks(String what) {
        return CompletableFuture.completedFuture(Reply.notApplied(Outcome.Refusal.INVALID, NotSupported.inPaxos(what)));
    }

    private static <T> CompletableFuture<Reply<T>> refused(StoreError error) {
        return CompletableFuture.completedFuture(new Reply.Refused<>(error));
    }
}

package meridian.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Durations;
import meridian.base.HybridClock;
import meridian.base.Invariant;
import meridian.base.NodeId;
import meridian.base.OnDemandThread;
import meridian.base.Ticker;
import meridian.raft.patch.RatisPatches;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adapts our state machine to Ratis' interface. Ratis applies on one thread. */
final class MachineAdapter extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(MachineAdapter.class);

    private final StateMachine machine;
    private final RaftConfig config;
    private final HybridClock clock;
    private final Ticker ticker;
    private final Disk disk;
    private final AppliedIndex applied;
    private final CommitRecord commits;
    private final SnapshotFetch fetch;
    private final RaftEvents events;
    private final StateRebuild rebuild;
    private final ExecutorService persister = OnDemandThread.named("raft-persist");
    private final AtomicBoolean persisting = new AtomicBoolean();
    private final AtomicBoolean lossReported = new AtomicBoolean();
    private final AtomicLong bytesUnpersisted = new AtomicLong();
    private final Durations applies = new Durations();
    private final Durations persists = new Durations();
    private volatile @Nullable Path received;

    MachineAdapter(
            StateMachine machine,
            RaftConfig config,
            HybridClock clock,
            Ticker ticker,
            Disk disk,
            AppliedIndex applied,
            CommitRecord commits,
            SnapshotFetch fetch,
            RaftEvents events) {
        this.machine = machine;
        this.config = config;
        this.clock = clock;
        this.ticker = ticker;
        this.disk = disk;
        this.applied = applied;
        this.commits = commits;
        this.fetch = fetch;
        this.events = events;
        this.rebuild = new StateRebuild(machine, disk, config.folder().resolve("rebuild"));
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        RatisPatches.protectStorage(storage, disk);
        getLifeCycle().startAndTransition(() -> setLastAppliedTermIndex(termIndex(machine.applied())));
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        Invariant.check(request.getMessage() instanceof Proposal, "only proposals enter the log");
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(request.getMessage().getContent())
                .setStateMachineContext(request.getMessage())
                .build();
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        if (transaction.getStateMachineContext() instanceof Proposal proposal) {
            proposal.appended();
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logEntry = transaction.getLogEntry();
        Position position = new Position(logEntry.getTerm(), logEntry.getIndex());
        try {
            rebuild.guard(() -> apply(transaction, logEntry, position));
        } catch (RuntimeException | Error e) {
            events.failed("entry " + position.index() + " could not be applied", e);
            throw e;
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private void apply(TransactionContext transaction, LogEntryProto logEntry, Position position) {
        var data = logEntry.getStateMachineLogEntry().getLogData();
        Proposal proposal = transaction.getStateMachineContext() instanceof Proposal local ? local : null;
        Entry entry = proposal == null
                ? Codec.entry(position, machine.encryption().decrypt(data.toByteArray()))
                : proposal.entry(position);
        clock.observe(entry.timestamp().plus(entry.commands().size()));
        long begin = ticker.nanos();
        List<Bytes> results = machine.apply(entry);
        applies.add(begin, ticker.nanos());
        updateLastAppliedTermIndex(position.term(), position.index());
        applied.advance(position);
        if (proposal != null) {
            proposal.applied(position, results);
        }
        events.applied();
        persistAfter(data.size());
    }

    private void persistAfter(int bytes) {
        boolean due = !config.limits().unpersistedBytes().allows(bytesUnpersisted.addAndGet(bytes));
        if (due && persisting.compareAndSet(false, true)) {
            persister.execute(this::persist);
        }
    }

    /** Makes the applied state durable. An idle group's log would otherwise never be truncated. */
    void persistWhatIsNew() {
        if (machine.durable().index() < machine.applied().index() && persisting.compareAndSet(false, true)) {
            persister.execute(this::persist);
        }
    }

    /**
     * Makes the state durable, and does so again if much was applied meanwhile. The log of a finished burst would otherwise be
     * retained.
     */
    private void persist() {
        try {
            do {
                bytesUnpersisted.set(0);
                long begin = ticker.nanos();
                machine.persist();
                persists.add(ticker.nanos() - begin);
                events.persisted();
            } while (!config.limits().unpersistedBytes().allows(bytesUnpersisted.get()));
        } catch (RuntimeException | Error e) {
            events.failed("the state could not be made durable", e);
        } finally {
            persisting.set(false);
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        Position position = new Position(term, index);
        rebuild.guard(() -> machine.skip(position));
        applied.advance(position);
        events.applied();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        if (!self.getPeerId().equals(leader)) {
            events.roleChanged();
        }
    }

    @Override
    public void notifyLeaderReady() {
        events.roleChanged();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        events.membersChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
        events.failed("the log could not be written", cause);
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstAvailable) {
        // To continue right before its first entry, the leader would have to name an entry that it no longer has.
        long first = firstAvailable.getIndex();
        if (first == 0 || first <= applied.position().index()) {
            LOG.info("The leader's log starts at {}; no snapshot is needed", first);
            return CompletableFuture.completedFuture(null);
        }
        NodeId leader = Peers.node(RaftPeerId.valueOf(
                role.getFollowerInfo().getLeaderInfo().getId().getId()));
        // Not on this thread, which holds a lock that appends need.
        return fetch.fetch(leader)
                .thenComposeAsync(snapshot -> logWritten().thenApply(_ -> {
                    received = snapshot.folder();
                    return termIndex(snapshot.position());
                }));
    }

    /**
     * Completes when no entry is waiting for the disk. A snapshot replaces the log, and Ratis closes its division if the log is being
     * written just then. Nothing is appended once the leader has announced the snapshot.
     */
    private CompletableFuture<?> logWritten() {
        return getServer().thenCompose(server -> ((NodeRpc) server.getServerRpc()).written());
    }

    /** Refuses an append, and stops this member, if the leader lacks an entry that was committed. */
    void requireCommittedEntries(AppendEntriesRequestProto append, DivisionInfo member) throws IOException {
        try {
            commits.requireKeptBy(append, applied.position(), member.getCurrentTerm());
        } catch (Replicator.WritesLost e) {
            if (!lossReported.getAndSet(true)) {
                events.failed("acknowledged writes were lost", e);
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    StateRebuild rebuild() {
        return rebuild;
    }

    Durations applies() {
        return applies;
    }

    Durations persists() {
        return persists;
    }

    /** Returns whether a pulled snapshot has not been installed by Ratis yet. */
    boolean hasPulled() {
        return received != null;
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** Installs the fetched snapshot. Ratis calls this on the thread that applies entries. */
    @Override
    public void reinitialize() {
        Path folder = received;
        if (folder != null) {
            received = null;
            rebuild.guard(() -> machine.install(folder));
        }
        setLastAppliedTermIndex(termIndex(machine.applied()));
        applied.advance(machine.applied());
        getLifeCycle().startAndTransition(() -> {});
    }

    /** Takes none: the state machine's durable state already is a snapshot. */
    @Override
    public long takeSnapshot() {
        return machine.durable().index();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        Position durable = machine.durable();
        return durable.index() < 0 ? null : new Durable(termIndex(durable));
    }

    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setLogEntry(entry)
                .setServerRole(role)
                .build();
    }

    @Override
    public void close() {
        rebuild.close();
        persister.shutdown();
    }

    private static TermIndex termIndex(Position position) {
        return TermIndex.valueOf(position.term(), position.index());
    }

    private record Durable(TermIndex position) implements SnapshotInfo {
        @Override
        public TermIndex getTermIndex() {
            return position;
        }

        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }
}

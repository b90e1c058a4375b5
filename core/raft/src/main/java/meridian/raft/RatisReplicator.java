package meridian.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.Disk;
import meridian.base.HybridClock;
import meridian.base.NodeId;
import meridian.base.OnDemandTimer;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.base.Urgency;
import meridian.net.Transport;
import meridian.raft.log.DamagedLog;
import meridian.raft.log.LogCheck;
import meridian.raft.patch.Demotion;
import meridian.raft.patch.RatisPatches;
import meridian.server.Tasks;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The group on Apache Ratis, over our own transport. */
public final class RatisReplicator implements Replicator {
    private static final Logger LOG = LoggerFactory.getLogger(RatisReplicator.class);
    private static final Duration PERSIST_PERIOD = Duration.ofSeconds(30);
    private static final Duration EXPIRY_PERIOD = Duration.ofMillis(100);
    private static final Duration COMMIT_SAVE_PERIOD = Duration.ofMillis(100);
    private static final Duration JOIN_PERIOD = Duration.ofMillis(500);
    private static final Duration MAINTENANCE_PERIOD = Duration.ofSeconds(1);
    private static final Duration DISTANT = Duration.ofMillis(30);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLOSE_PERIOD = Duration.ofMillis(10);
    private static final int CHECKS_EXCLUDED_MAX = 5;

    private final RaftConfig config;
    private final Transport transport;
    private final StateMachine machine;
    private final Ticker ticker;
    private final Disk disk;
    private final HybridClock clock;
    private final BiConsumer<String, Throwable> fatal;
    private final ClientId client = ClientId.randomId();
    private final ScheduledExecutorService timer;

    private final AppliedIndex applied;
    private final CommitRecord commits;
    private final OnDemandTimer commitSaving;
    private final ClusterBootstrap bootstrap;
    private final SnapshotFetch fetch;
    private final SnapshotServe serve;
    private final MachineAdapter adapter;
    private final RaftServer server;
    final RaftServer.Division division;
    /** The division's own API: the server's would block our thread while waiting for a pool thread. */
    private final RaftClientAsynchronousProtocol log;

    private final LeaderCalls leader;
    private final ReadLease lease;
    private final LeaderCheck leaderCheck;
    private final FastFailover failover;
    private final OnDemandTimer failoverCheck;
    private final Runnable removeDisconnectListener;
    private final OnDemandTimer readExpiry;
    private final Membership membership;
    private final FormerMembers formerMembers;
    private final CommandBatcher batcher;
    private final RetryLoop retries;
    private final SharedRound<Long> barriers;
    private volatile boolean closing;

    /** Belongs to the timer's thread. */
    private int checksExcluded;

    private volatile Responder answerer = question ->
            CompletableFuture.failedFuture(new Unavailable("no request handler is registered on this node yet"));

    /**
     * Starts this node's member of the group. A node without data blocks until it is clear whether it bootstraps or
     * joins the cluster, so possibly until the others are started.
     *
     * @param fatal called with the cause when this node cannot continue; must not block
     * @throws DamagedLog if the log on disk cannot be used
     * @throws WritesLost if this member has committed entries that its group has lost
     */
    public static RatisReplicator open(
            RaftConfig config,
            Transport transport,
            StateMachine machine,
            Clock clock,
            Ticker ticker,
            Disk disk,
            BiConsumer<String, Throwable> fatal)
            throws InterruptedException {
        RatisPatches.check();
        try {
            RatisReplicator replicator =
                    new RatisReplicator(config, transport, machine, new HybridClock(clock), ticker, disk, fatal);
            try {
                replicator.start();
            } catch (IOException | RuntimeException e) {
                replicator.abandon();
                throw e;
            }
            return replicator;
        } catch (DamagedLog | WritesLost e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw RaftStart.explain(config, e);
        }
    }

    private RatisReplicator(
            RaftConfig config,
            Transport transport,
            StateMachine machine,
            HybridClock clock,
            Ticker ticker,
            Disk disk,
            BiConsumer<String, Throwable> fatal)
            throws IOException, InterruptedException {
        this.config = config;
        this.timer = Executors.newSingleThreadScheduledExecutor(config.threads("raft-timer"));
        this.transport = transport;
        this.formerMembers = new FormerMembers(transport);
        this.machine = machine;
        this.clock = clock;
        this.ticker = ticker;
        this.disk = disk;
        this.fatal = fatal;
        this.commits = new CommitRecord(disk, config);
        this.fetch = new SnapshotFetch(transport, disk, config.folder());
        fetch.leftover().ifPresent(machine::install);
        new LogCheck(disk, config.groupFolder())
                .requireEntries(machine.applied().index(), commits.indexAtStart());
        commits.requireMembers(config.groupFolder());
        this.applied = new AppliedIndex(machine.applied());
        this.commitSaving = onDemand(COMMIT_SAVE_PERIOD, () -> {
            commits.save(applied.position());
            return false;
        });
        this.serve = new SnapshotServe(machine, disk, ticker);
        this.adapter = new MachineAdapter(machine, config, clock, ticker, disk, applied, commits, fetch, new Events());
        this.bootstrap = new ClusterBootstrap(transport, config, machine, disk);
        bootstrap.start();
        this.lease = new ReadLease(ticker, disk, config.folder());
        this.server = RaftStart.server(config, transport, adapter, bootstrap, lease, disk);
        this.division = server.getDivision(Peers.groupId(config.cluster()));
        this.log = (RaftClientAsynchronousProtocol) division;
        this.leader = new LeaderCalls(transport, division, config);
        this.leaderCheck = new LeaderCheck(division, transport, config, lease, ticker, this::after);
        this.failover = new FastFailover(server, division, transport);
        this.retries = new RetryLoop(timer, ticker, config.timeouts().leader());
        this.membership = new Membership(division, config, machine, retries, bootstrap, transport);
        this.batcher = new CommandBatcher(config.limits(), config.timeouts(), ticker, this::after, this::send);
        this.barriers = new SharedRound<>(ticker, this::after, () -> retries.on(this::readIndex));
        this.readExpiry = onDemand(EXPIRY_PERIOD, () -> applied.expire(ticker.nanos()));
        this.failoverCheck = onDemand(FastFailover.PERIOD, () -> {
            failover.poll();
            return failover.isNeeded();
        });
        this.removeDisconnectListener = transport.onDisconnect(failoverCheck::start);
    }

    private void start() throws IOException {
        leaderCheck.start();
        serve.start(transport);
        transport.serve(RaftServices.SUBMIT, (from, request) -> takeBatch(request, Urgency.AT_ONCE));
        transport.serve(RaftServices.SUBMIT_WITH_OTHERS, (from, request) -> takeBatch(request, Urgency.WITH_OTHERS));
        transport.serve(
                RaftServices.READ_INDEX, (from, request) -> readIndex(from).thenApply(Codec::number));
        transport.serve(
                RaftServices.ASK_LEADER,
                (from, request) -> respond(Bytes.wrap(request)).thenApply(Bytes::array));
        transport.serve(
                RaftServices.CHANGE_MEMBERS,
                (from, request) -> membership.change(Codec.change(request)).thenApply(Codec::memberOutcome));
        transport.serve(
                RaftServices.JOIN,
                (from, request) -> change(Codec.change(request)).thenApply(Codec::memberOutcome));
        transport.serve(
                RaftServices.TRANSFER_LEADERSHIP,
                (from, request) -> transferFromHere(
                                new NodeId(Bytes.wrap(request).toUtf8()))
                        .thenApply(Codec::nodeOutcome));
        server.start();
        if (!bootstrap.joins() || membership.isAgreed()) {
            bootstrap.belongsTo(membership.members());
        }
        // Only now can this node vote in an election that it agrees to.
        failover.start();
        failoverCheck.start();
        every(PERSIST_PERIOD, adapter::persistWhatIsNew);
        LogRetention retention = new LogRetention(disk, config.groupFolder());
        every(PERSIST_PERIOD, () -> purge(retention.expired(machine.durable().index())));
        every(MAINTENANCE_PERIOD, this::maintain);
        Tasks.startService("raft-join", this::join);
    }

    /** A member that is reading a snapshot needs the entries after it, or else it would have to begin again. */
    private void purge(long index) {
        if (index >= 0 && !serve.isServing()) {
            division.getRaftLog().purge(index);
        }
    }

    private void maintain() {
        serve.closeUnused();
        batcher.pipeline(transport.links().stream()
                .flatMap(link -> link.roundTrip().stream())
                .anyMatch(time -> time.compareTo(DISTANT) > 0));
        if (failover.isNeeded()) {
            failoverCheck.start();
        }
        // A configuration that is truncated from the log is not reported.
        if (server.getServerRpc() instanceof NodeRpc rpc) {
            rpc.updateDemotion();
        }
        leaveIfRemoved();
        // Without a leader the membership may be outdated.
        if (!config.secondary() && !bootstrap.joins() && leader.leader().isPresent()) {
            formerMembers.check(membership.members());
        }
    }

    private void every(Duration period, Runnable task) {
        timer.scheduleWithFixedDelay(logged(period, task), period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
    }

    private OnDemandTimer onDemand(Duration period, BooleanSupplier task) {
        return new OnDemandTimer(run -> after(period.toNanos(), logged(period, run)), task);
    }

    private static Runnable logged(Duration period, Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("A periodic task failed; retrying in {} ms", period.toMillis(), e);
            }
        };
    }

    @Override
    public CompletableFuture<Outcome<Applied>> submit(Command command, Urgency urgency) {
        PendingCommand waiting = new PendingCommand(command, true);
        if (urgency == Urgency.WITH_OTHERS && !leader.isHere()) {
            // It waits for other commands on the leader. Here it would only delay the next batch.
            leader.forward(List.of(waiting), urgency);
            return waiting.outcome();
        }
        return batcher.add(waiting, urgency);
    }

    private void after(long nanos, Runnable work) {
        try {
            timer.schedule(work, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The replicator is closed.
        }
    }

    private CompletableFuture<?> send(List<PendingCommand> batch) {
        return leader.isHere() ? propose(batch) : leader.forward(batch, Urgency.AT_ONCE);
    }

    private CompletableFuture<Void> propose(List<PendingCommand> batch) {
        Proposal proposal = new Proposal(clock.next(batch.size()), batch, machine.encryption());
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setServerId(server.getId())
                .setClientId(client)
                .setGroupId(division.getMemberId().getGroupId())
                .setCallId(CallId.getAndIncrement())
                .setMessage(proposal)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            log.submitClientRequestAsync(request).whenComplete((reply, failure) -> {
                // On success the proposal is already settled and this has no effect.
                proposal.failed(failure == null ? String.valueOf(reply.getException()) : Failures.message(failure));
            });
        } catch (IOException e) {
            proposal.failed(Failures.message(e));
        }
        return proposal.settled();
    }

    /** On the leader: commands that another node collected. */
    private CompletableFuture<byte[]> takeBatch(byte[] request, Urgency urgency) {
        List<PendingCommand> batch = new ArrayList<>();
        Codec.batch(request).forEach(command -> batch.add(new PendingCommand(command, false)));
        batcher.addAll(batch, urgency);
        CompletableFuture<?>[] outcomes =
                batch.stream().map(PendingCommand::outcome).toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(outcomes)
                .thenApply(ignored -> Codec.outcomes(
                        batch.stream().map(waiting -> waiting.outcome().join()).toList()));
    }

    @Override
    public CompletableFuture<Position> readBarrier() {
        return barriers.join().thenCompose(this::reach).thenApply(ignored -> applied.position());
    }

    @Override
    public CompletableFuture<Void> awaitOwnCommands() {
        long index = leader.forwardedIndex.get();
        return reach(index).exceptionally(_ -> {
            leader.forwardedIndex.compareAndSet(index, 0);
            return null;
        });
    }

    /** Whether this member requests and grants read leases. Called periodically by one thread; may block. */
    public void setReadLeases(boolean enabled) {
        lease.setEnabled(enabled);
    }

    private CompletableFuture<Void> reach(long index) {
        CompletableFuture<Void> reached =
                applied.reach(index, ticker.nanos() + config.timeouts().leader().toNanos());
        if (!reached.isDone()) {
            readExpiry.start();
        }
        return reached;
    }

    /** On the leader, for a reader on another node. */
    private CompletableFuture<Long> readIndex(NodeId reader) {
        if (server.getServerRpc() instanceof NodeRpc rpc) {
            rpc.requestedUpdates(reader);
        }
        return leaderCheck.readIndex();
    }

    private CompletableFuture<Long> readIndex() {
        return leader.request(RaftServices.READ_INDEX, new byte[0], Codec::number, leaderCheck::readIndex);
    }

    @Override
    public CompletableFuture<Bytes> callLeader(Bytes question) {
        return retries.on(
                () -> leader.request(RaftServices.ASK_LEADER, question.array(), Bytes::wrap, () -> respond(question)));
    }

    private CompletableFuture<Bytes> respond(Bytes question) {
        DivisionInfo info = division.getInfo();
        return info.isLeader() && info.isLeaderReady()
                ? answerer.respond(question)
                : CompletableFuture.failedFuture(new Unavailable(transport.self() + " does not lead"));
    }

    @Override
    public void respond(Responder newAnswerer) {
        answerer = newAnswerer;
    }

    @Override
    public CompletableFuture<Outcome<List<Member>>> change(MemberChange change) {
        return leader.instruct(
                        RaftServices.CHANGE_MEMBERS,
                        Codec.change(change),
                        config.timeouts().staging(),
                        Codec::memberOutcome,
                        () -> membership.change(change))
                .exceptionally(RatisReplicator::outcomeOf);
    }

    @Override
    public CompletableFuture<Outcome<NodeId>> transferLeadership(NodeId target) {
        return leader.instruct(
                        RaftServices.TRANSFER_LEADERSHIP,
                        Bytes.utf8(target.name()).array(),
                        config.timeouts().leader(),
                        Codec::nodeOutcome,
                        () -> transferFromHere(target))
                .exceptionally(RatisReplicator::outcomeOf);
    }

    @Override
    public void rebuildFrom(NodeId source) throws InterruptedException, ExecutionException {
        adapter.rebuild().from(source, transport, () -> closing || leader.isHere());
    }

    @Override
    public void continueAlone(Randomness randomness) throws InterruptedException, ExecutionException {
        for (Member other : membership.members()) {
            if (!other.isSameAs(config.self())) {
                bootstrap.fenceOthers(randomness);
                ((NodeRpc) server.getServerRpc())
                        .appendLocally(ForcedMembers.append(division, config.self(), other, machine.durable()))
                        .get();
                return;
            }
        }
    }

    /** Lets the voters' promises expire first, while writes continue. During the transfer writes would wait for that. */
    private CompletableFuture<Outcome<NodeId>> transferFromHere(NodeId target) {
        long wait = lease.suspend().toNanos();
        if (wait > 0) {
            LOG.info("The leadership moves to {} when the promises for its read lease have expired", target);
        }
        Executor afterExpiry = wait == 0
                ? Runnable::run
                : CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS, Tasks.VIRTUAL);
        return CompletableFuture.completedFuture(target)
                .thenComposeAsync(membership::transferLeadership, afterExpiry)
                .whenComplete((_, _) -> lease.resume());
    }

    private static <T> Outcome<T> outcomeOf(Throwable failure) {
        return Failures.cause(failure) instanceof Unavailable
                ? Outcome.notApplied(Refusal.NO_LEADER, Failures.message(failure))
                : Failures.outcome(failure);
    }

    @Override
    public Status status() {
        DivisionInfo info = division.getInfo();
        return new Status(
                transport.self(),
                role(info),
                leader.leader(),
                info.getCurrentTerm(),
                applied.position(),
                division.getRaftLog().getLastCommittedIndex(),
                membership.members(),
                sinceLeaderContact(info));
    }

    @Override
    public Load load() {
        return new Load(
                batcher.waiting(),
                FsyncTimer.of(division.getRaftLog()),
                batcher.batches(),
                adapter.applies(),
                adapter.persists());
    }

    @Override
    public CompletableFuture<Integer> commonFeatureLevel() {
        CompletableFuture<Integer> common = CompletableFuture.completedFuture(machine.newestFeatureLevel());
        for (Member member : membership.members()) {
            if (!member.node().equals(transport.self())) {
                common = common.thenCombine(
                        bootstrap.request(member.node()), (level, known) -> Math.min(level, known.featureLevel()));
            }
        }
        return common;
    }

    private Role role(DivisionInfo info) {
        return switch (info.getCurrentRole()) {
            case LEADER -> Role.LEADER;
            case CANDIDATE -> Demotion.isLearner(division) ? Role.LEARNER : Role.CANDIDATE;
            case LISTENER -> Role.LEARNER;
            case FOLLOWER, UNRECOGNIZED -> Demotion.isLearner(division) ? Role.LEARNER : Role.FOLLOWER;
        };
    }

    private static Duration sinceLeaderContact(DivisionInfo info) {
        var role = info.getRoleInfoProto();
        return role.hasFollowerInfo()
                ? Duration.ofMillis(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs())
                : Duration.ZERO;
    }

    /** Sends join requests until this node is a member. Blocks: other nodes may not respond. */
    private void join() {
        while (bootstrap.joins() && !timer.isShutdown()) {
            bootstrap.requestJoin();
            LockSupport.parkNanos(JOIN_PERIOD.toNanos());
        }
    }

    /**
     * A removed member is not notified: it sees the change begin, and then the leader goes silent. A failed change is
     * rolled back within a few elections. Ratis closes a removed leader's division, but also that of a member whose log
     * fails without notifying us.
     */
    private void leaveIfRemoved() {
        boolean excluded = !bootstrap.joins() && membership.excludes(config.self());
        checksExcluded = excluded ? checksExcluded + 1 : 0;
        boolean closed = !division.getInfo().isAlive();
        if (excluded && (closed || checksExcluded >= CHECKS_EXCLUDED_MAX)) {
            abort("was removed from the cluster", "its data folder can no longer be used", Removed::new);
        } else if (closed) {
            abort(
                    "no longer takes part in the cluster",
                    "its log stopped by itself; start the node again",
                    Stopped::new);
        }
    }

    private void abort(String what, String advice, Function<String, Throwable> cause) {
        String all = transport.self() + " " + what;
        fail(all, cause.apply(all + ": " + advice));
    }

    /** While stopping, errors from closed resources are not failures. */
    private void fail(String what, Throwable cause) {
        if (closing) {
            LOG.info("Error during shutdown: {}", what, cause);
        } else {
            fatal.accept(what, cause);
        }
    }

    /** Releases the files after a failed start. The log is not sealed, since it may be damaged. */
    private void abandon() {
        stopWork();
        try {
            server.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("The log did not close cleanly", e);
        }
    }

    private void stopWork() {
        closing = true;
        batcher.close();
        removeDisconnectListener.run();
        commits.close();
        timer.shutdownNow();
    }

    @Override
    public void close() {
        stopWork();
        try {
            server.close();
            awaitClosed();
            new LogCheck(disk, config.groupFolder()).afterStop();
        } catch (IOException | RuntimeException e) {
            LOG.warn("The log did not close cleanly; it will be scanned at the next start", e);
        }
        serve.close();
        fetch.close();
    }

    /**
     * After a failure Ratis closes the division on its own thread, and the server does not wait for that. The open
     * segment is truncated last: an earlier seal would report that as corruption.
     */
    private void awaitClosed() throws IOException {
        long deadline = ticker.nanos() + CLOSE_TIMEOUT.toNanos();
        while (division.getInfo().getLifeCycleState() != LifeCycle.State.CLOSED) {
            if (ticker.nanos() - deadline > 0) {
                throw new IOException("the log is still open after " + CLOSE_TIMEOUT);
            }
            LockSupport.parkNanos(CLOSE_PERIOD.toNanos());
        }
    }

    private final class Events implements RaftEvents {
        @Override
        public void roleChanged() {
            DivisionInfo info = division.getInfo();
            Role role = info.isLeader() && !info.isLeaderReady() ? Role.CANDIDATE : role(info);
            machine.roleChanged(role, info.getCurrentTerm());
            // Not here, where Ratis may hold its locks: waiters continue as soon as they are notified.
            after(0, leader::abortCallsToFormerLeaders);
        }

        @Override
        public void membersChanged() {
            bootstrap.belongsTo(membership.members());
        }

        @Override
        public void applied() {
            commitSaving.start();
        }

        @Override
        public void persisted() {
            // Not through a snapshot request: Ratis drops one for a position that is already durable.
            purge(Math.min(
                    machine.durable().index(),
                    division.getRaftLog().getNextIndex()
                            - 1
                            - config.limits().logEntriesKept().max()));
        }

        @Override
        public void failed(String what, Throwable cause) {
            fail(what, cause);
        }
    }
}

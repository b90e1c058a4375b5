package meridian.raft;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.raft.patch.Demotion;
import meridian.raft.patch.DurableAppends;
import meridian.raft.patch.RatisPatches;
import meridian.raft.patch.SnapshotNotices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries Ratis' own messages over the transport, both ways. */
final class NodeRpc implements RaftServerRpc {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRpc.class);
    private static final int CONTROL_THREADS = 2;

    private final RpcType type;
    private final RaftServer server;
    private final RaftGroupId groupId;
    private final Transport transport;
    private final RaftConfig config;
    private final ReadLease lease;
    private final DurableAppends appends;
    private final SnapshotNotices notices;

    private final Map<NodeId, PipelinedAppender> appenders = new ConcurrentHashMap<>();
    private final ScheduledExecutorService control;

    /** It is null until {@link #start}. */
    private volatile @Nullable Demotion demotion;

    NodeRpc(RpcType type, RaftServer server, Transport transport, RaftConfig config, ReadLease lease) {
        this.type = type;
        this.server = server;
        this.groupId = Peers.groupId(config.cluster());
        this.transport = transport;
        this.config = config;
        this.lease = lease;
        this.notices = new SnapshotNotices(server);
        this.control = Executors.newScheduledThreadPool(CONTROL_THREADS, config.threads("raft-control"));
        this.appends = new DurableAppends(server, groupId);
    }

    @Override
    public void start() throws IOException {
        RaftServer.Division division = server.getDivision(groupId);
        RatisPatches.stopLearnerTimer(division);
        demotion = new Demotion(server, division);
        transport.serve(RaftServices.APPEND, (from, request) -> handleAppend(request));
        transport.serve(RaftServices.HEARTBEAT, (from, request) -> handleAppend(request));
        transport.serve(RaftServices.VOTE, (from, request) -> handleVote(request));
        transport.serve(RaftServices.NOTIFY_SNAPSHOT, (from, request) -> controlled(() -> handleSnapshot(request)));
        transport.serve(RaftServices.START_ELECTION, (from, request) -> controlled(() -> handleElection(request)));
    }

    /**
     * Appends are passed to Ratis on the event loop itself: they must stay in order, a thread hand-off would add a
     * wake-up to every write, and Ratis only queues them for its log writer here. Only the first message of a new term
     * writes to the disk immediately (the term, a few bytes).
     */
    private CompletableFuture<byte[]> handleAppend(byte[] bytes) {
        try {
            AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(bytes);
            requireAddressedToUs(request.getServerRequest());
            RaftServer.Division division = server.getDivision(groupId);
            if (division.getStateMachine() instanceof MachineAdapter adapter) {
                adapter.requireCommittedEntries(request, division.getInfo());
            }
            if (notices.isPending() && hasPulled()) {
                controlled(() -> {
                    installPulled(request.getServerRequest(), request.getLeaderTerm());
                    return new byte[0];
                });
            }
            return appends.take(request).thenApply(AppendEntriesReplyProto::toByteArray);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Accepts an append that this node has made itself. */
    CompletableFuture<byte[]> appendLocally(AppendEntriesRequestProto request) {
        return handleAppend(request.toByteArray());
    }

    /** Completes when no received entry is waiting for the disk. */
    CompletableFuture<?> written() {
        return appends.written();
    }

    private CompletableFuture<byte[]> handleVote(byte[] bytes) {
        try {
            RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(bytes);
            requireAddressedToUs(request.getServerRequest());
            Duration delay = isRival(request) ? config.timeouts().electionMin().dividedBy(2) : Duration.ZERO;
            return controlled(
                            delay,
                            () -> Objects.requireNonNull(demotion).vote(request).toByteArray())
                    .thenCompose(reply -> afterPromise(request, reply));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Withholds a reply until this node's promise has expired: on a voter for its vote, on a candidate for its vote for itself. */
    private CompletableFuture<byte[]> afterPromise(RequestVoteRequestProto request, byte[] reply) {
        Duration delay = request.getPreVote() ? Duration.ZERO : lease.voteDelay();
        if (delay.isZero()) {
            return CompletableFuture.completedFuture(reply);
        }
        LOG.info(
                "Delaying a vote in term {} by {} ms, since the last leader may hold a read lease",
                request.getCandidateTerm(),
                delay.toMillis());
        return controlled(delay, () -> reply);
    }

    /**
     * Returns whether this candidate should delay another's pre-vote, to break a tie. Two candidates with the same log grant each
     * other's pre-vote, and then each votes for itself. Between distant regions such a split vote recurs. So the one whose name sorts
     * first delays the other's pre-vote until its own vote request has arrived. It does not refuse: the other may be the only one that
     * can reach a majority.
     */
    private boolean isRival(RequestVoteRequestProto request) throws IOException {
        RaftServer.Division division = server.getDivision(groupId);
        NodeId other = Peers.node(RaftPeerId.valueOf(request.getServerRequest().getRequestorId()));
        return request.getPreVote()
                && division.getInfo().isCandidate()
                && transport.self().compareTo(other) < 0
                && TermIndex.valueOf(request.getCandidateLastEntry())
                        .equals(division.getRaftLog().getLastEntryTermIndex());
    }

    private byte[] handleSnapshot(byte[] bytes) throws IOException {
        InstallSnapshotRequestProto request = InstallSnapshotRequestProto.parseFrom(bytes);
        requireAddressedToUs(request.getServerRequest());
        installPulled(request.getServerRequest(), request.getLeaderTerm());
        return notices.deliver(request).toByteArray();
    }

    private void installPulled(RaftRpcRequestProto leader, long term) throws IOException {
        if (hasPulled()) {
            notices.repeat(leader, term);
        }
    }

    private boolean hasPulled() throws IOException {
        return server.getDivision(groupId).getStateMachine() instanceof MachineAdapter adapter && adapter.hasPulled();
    }

    private byte[] handleElection(byte[] bytes) throws IOException {
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.parseFrom(bytes);
        requireAddressedToUs(request.getServerRequest());
        return server.startLeaderElection(request).toByteArray();
    }

    /** A message for an earlier incarnation of this node must not reach this one, which knows nothing of its votes. */
    private void requireAddressedToUs(RaftRpcRequestProto request) throws IOException {
        ByteString addressee = request.getReplyId();
        if (!addressee.equals(server.getId().toByteString())) {
            throw new IOException("this is " + server.getId() + ", not " + addressee.toStringUtf8());
        }
    }

    private CompletableFuture<byte[]> controlled(Handling handling) {
        return controlled(Duration.ZERO, handling);
    }

    private CompletableFuture<byte[]> controlled(Duration delay, Handling handling) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        control.schedule(
                () -> {
                    try {
                        reply.complete(handling.handle());
                    } catch (IOException | RuntimeException e) {
                        reply.completeExceptionally(e);
                    }
                },
                delay.toNanos(),
                TimeUnit.NANOSECONDS);
        return reply;
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        Service service = request.getEntriesCount() == 0 ? RaftServices.HEARTBEAT : RaftServices.APPEND;
        // Ratis adds every member's commit index and addresses, which we do not need.
        byte[] bytes = request.toBuilder().clearCommitInfos().build().toByteArray();
        return call(request.getServerRequest(), service, bytes).thenApply(reply -> {
            try {
                return AppendEntriesReplyProto.parseFrom(reply);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("unreadable append reply", e);
            }
        });
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return await(append(request));
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        CompletableFuture<byte[]> vote = call(request.getServerRequest(), RaftServices.VOTE, request.toByteArray())
                .thenCompose(reply -> afterPromise(request, reply));
        return RequestVoteReplyProto.parseFrom(await(vote));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return InstallSnapshotReplyProto.parseFrom(
                await(call(request.getServerRequest(), RaftServices.NOTIFY_SNAPSHOT, request.toByteArray())));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return StartLeaderElectionReplyProto.parseFrom(
                await(call(request.getServerRequest(), RaftServices.START_ELECTION, request.toByteArray())));
    }

    private CompletableFuture<byte[]> call(RaftRpcRequestProto header, Service service, byte[] request) {
        NodeId peer = Peers.node(RaftPeerId.valueOf(header.getReplyId()));
        return transport.call(peer, service, request, config.requestTimeout());
    }

    private <T> T await(CompletableFuture<T> future) throws IOException {
        try {
            return future.get(config.requestTimeout().toMillis() + 1_000, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a reply");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(e.getCause() == null ? e : e.getCause());
        }
    }

    /** Registers the appender with which this leader serves a follower. */
    void register(PipelinedAppender appender) {
        appenders.put(Peers.node(appender.getFollowerId()), appender);
    }

    /** Sends the commit index to a follower now, because a reader there is waiting for it. */
    void requestedUpdates(NodeId follower) {
        PipelinedAppender appender = appenders.get(follower);
        if (appender != null) {
            appender.requestedUpdates();
        }
    }

    void afterNewsDelay(Runnable work) {
        if (!control.isShutdown()) {
            control.schedule(work, config.timeouts().newsDelay().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Pauses or resumes this node's elections according to its membership. It may block. */
    void updateDemotion() {
        Optional.ofNullable(demotion).ifPresent(Demotion::update);
    }

    /** Ratis calls this for each configuration that enters the log or arrives with a snapshot notification. */
    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        updateDemotion();
        for (RaftPeer peer : peers) {
            NodeId node = Peers.node(peer.getId());
            if (!node.equals(transport.self())) {
                transport.meet(node, Address.parse(peer.getAddress()));
            }
        }
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        Address address = transport.address();
        return InetSocketAddress.createUnresolved(address.host(), address.port());
    }

    @Override
    public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {
        // The transport reconnects by itself and logs why a connection broke.
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    @Override
    public void close() {
        control.shutdownNow();
    }

    private interface Handling {
        byte[] handle() throws IOException;
    }
}

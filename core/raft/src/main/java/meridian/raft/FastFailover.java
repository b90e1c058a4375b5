package meridian.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.net.LinkStatus;
import meridian.net.Transport;
import meridian.raft.patch.Demotion;
import meridian.server.Tasks;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fast failover: replaces a dead leader immediately, and elects the first leader at startup without delay. Silence is
 * ambiguous, so Raft followers wait a second or two before an election. But when a process has exited, its machine
 * refuses connections. When a majority of the voters has seen that, or has seen no leader since startup, the one with
 * the longest log calls the election.
 *
 * <p>Raft allows this at any time, as in a leadership transfer: a mistake would only cost a leader change. All other
 * leader failures are left to Raft's timeouts.
 */
final class FastFailover {
    /** How often a follower checks, while {@link #isNeeded}. */
    static final Duration PERIOD = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(250);

    /** One second. Ratis refuses the call once the term is later than the last entry's, so a lost election is left to Raft's timeouts. */
    private static final int POLLS_BETWEEN_ELECTIONS = 20;

    /** A request has this in place of the leader's id if there is no leader. */
    private static final String NONE = "";

    /** A voter responds with this if the leader is alive, as far as it knows. */
    private static final byte NOT_NOW = 0;

    private static final byte GO_ON = 1;

    /**
     * Response: this voter is the candidate, since its log is longer, or as long and its name sorts first; or it no
     * longer follows that leader, as when it has already called an election. Two concurrent elections could split the
     * vote.
     */
    private static final byte AFTER_ME = 2;

    /** The longer log sorts first. */
    private record Claim(Position last, NodeId node) implements Comparable<Claim> {
        private static final Comparator<Claim> ORDER = Comparator.<Claim>comparingLong(
                        it -> it.last().term())
                .thenComparingLong(it -> it.last().index())
                .reversed()
                .thenComparing(Claim::node);

        @Override
        public int compareTo(Claim other) {
            return ORDER.compare(this, other);
        }
    }

    private final RaftServer server;
    private final RaftServer.Division division;
    private final Transport transport;
    private final AtomicBoolean requesting = new AtomicBoolean();

    /** Whether this node has seen a leader since startup. From then on, a missing leader is left to Raft's timeouts. */
    private volatile boolean led;

    /** Polls to skip before calling another election, since the last one may be in progress. */
    private final AtomicInteger pause = new AtomicInteger();

    FastFailover(RaftServer server, RaftServer.Division division, Transport transport) {
        this.server = server;
        this.division = division;
        this.transport = transport;
    }

    void start() {
        transport.serve(
                RaftServices.SUCCEED,
                (from, request) ->
                        CompletableFuture.completedFuture(new byte[] {respond(from, new ByteReader(request))}));
    }

    private byte respond(NodeId from, ByteReader request) {
        String leader = request.text();
        Claim remote = new Claim(new Position(request.varint(), request.varint()), from);
        RaftPeerId known = division.getInfo().getLeaderId();
        if (!leader.equals(known == null ? NONE : known.toString()) || (known == null && isLeftToOthers())) {
            return AFTER_ME;
        }
        if (known != null && !isGone(known)) {
            return NOT_NOW;
        }
        return remote.compareTo(claim()) < 0 ? GO_ON : AFTER_ME;
    }

    private Claim claim() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return new Claim(
                last == null ? new Position(0, 0) : new Position(last.getTerm(), last.getIndex()), transport.self());
    }

    /**
     * Runs periodically on a voter: stands for election if the leader's process has exited and no voter has a better
     * claim.
     */
    void poll() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        led |= leader != null;
        pause.updateAndGet(polls -> Math.max(0, polls - 1));
        if ((leader == null && isLeftToOthers()) || !division.getInfo().isFollower() || Demotion.isLearner(division)) {
            return;
        }
        if (leader == null || isGone(leader)) {
            if (!requesting.getAndSet(true)) {
                stand(leader).whenComplete((_, _) -> requesting.set(false));
            }
        } else if (brokenLink(leader).isPresent()) {
            // A link reconnects only if there is something to send, and only that shows whether the peer is up.
            transport.call(Peers.node(leader), RaftServices.INTRODUCE, new byte[0], RESPONSE_TIMEOUT);
        }
    }

    /** Returns whether the link to the leader is down, or this node has had no leader since startup. */
    boolean isNeeded() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null ? !led : !led || brokenLink(leader).isPresent();
    }

    private boolean isLeftToOthers() {
        return led || pause.get() > 0;
    }

    private boolean isGone(RaftPeerId leader) {
        return brokenLink(leader).filter(LinkStatus::connectionRefused).isPresent();
    }

    private Optional<LinkStatus> brokenLink(RaftPeerId leader) {
        NodeId node = Peers.node(leader);
        return transport.links().stream()
                .filter(link -> link.peer().equals(node) && !link.connected())
                .findFirst();
    }

    private CompletableFuture<Void> stand(@Nullable RaftPeerId leader) {
        Claim own = claim();
        Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
        List<CompletableFuture<Byte>> responses = voters.stream()
                .map(RaftPeer::getId)
                .filter(voter -> !voter.equals(leader) && !voter.equals(division.getId()))
                .map(voter -> request(Peers.node(voter), leader, own))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> {
                            if (isAgreed(
                                            responses.stream()
                                                    .map(CompletableFuture::join)
                                                    .toList(),
                                            voters.size())
                                    && Objects.equals(leader, division.getInfo().getLeaderId())) {
                                callElection(leader, own.last());
                            }
                        },
                        Tasks.VIRTUAL);
    }

    private static boolean isAgreed(List<Byte> responses, int voters) {
        int agreed = 1 + Collections.frequency(responses, GO_ON);
        return agreed * 2 > voters && !responses.contains(AFTER_ME);
    }

    private CompletableFuture<Byte> request(NodeId voter, @Nullable RaftPeerId leader, Claim own) {
        byte[] question = new ByteWriter(64)
                .text(leader == null ? NONE : leader.toString())
                .varint(own.last().term())
                .varint(own.last().index())
                .toArray();
        return transport
                .call(voter, RaftServices.SUCCEED, question, RESPONSE_TIMEOUT)
                .handle((response, failure) -> failure == null ? response[0] : NOT_NOW);
    }

    /** Starts an election on this node, with the request that a leader sends to transfer its leadership. */
    private void callElection(@Nullable RaftPeerId leader, Position last) {
        if (leader == null) {
            pause.set(POLLS_BETWEEN_ELECTIONS);
            LOG.info("a majority is up and has no leader: calling an election");
        } else {
            LOG.info("the leader {} has exited and refuses connections: calling an election", leader);
        }
        RaftPeerId caller = leader == null ? division.getId() : leader;
        RaftRpcRequestProto header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(caller.toByteString())
                .setReplyId(division.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        division.getMemberId().getGroupId()))
                .build();
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderLastEntry(TermIndex.valueOf(last.term(), last.index()).toProto())
                .build();
        try {
            server.startLeaderElection(request);
        } catch (IOException e) {
            LOG.info("failed to call an election; falling back to the election timeout: {}", Failures.message(e));
        }
    }
}

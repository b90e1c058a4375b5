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
 * Has a dead leader replaced at once, and a group that starts led at once. Silence may mean anything, so Raft's followers
 * wait for a second or two before they call an election. But where a process has ended nobody listens any more, and its
 * machine says so to whoever tries to connect. When a majority of the voters has heard that, or has not heard of any
 * leader since it started, the one of them with the longest log calls the election.
 *
 * <p>That is something Raft allows at any time, as when leadership is handed over: a mistake would cost a change of
 * leaders, and nothing else. Whatever else befalls a leader is left to Raft's timeouts.
 */
final class FastFailover {
    /** How often a follower checks, while {@link #isNeeded}. */
    static final Duration PERIOD = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);
    private static final Duration ANSWER_WAIT_MAX = Duration.ofMillis(250);

    /** A second: an election whose votes got lost is called again. */
    private static final int POLLS_BETWEEN_ELECTIONS = 20;

    /** In the place of a leader's name. */
    private static final String NONE = "";

    /** An answer: as far as this voter knows the leader is there. */
    private static final byte NOT_NOW = 0;

    private static final byte GO_ON = 1;

    /**
     * An answer: this voter stands itself, since its log is longer, or as long, and its name comes first; or it follows that
     * leader no more, as when it has called an election already. Two elections at once could divide the votes.
     */
    private static final byte AFTER_ME = 2;

    /** Who has more of the log comes first. */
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
    private final AtomicBoolean asking = new AtomicBoolean();

    /** Has this node heard of a leader since it started? From then on, a lack of leaders is left to Raft's timeouts. */
    private volatile boolean led;

    /** How often this node still looks before it may call another election, since the last one may be going on. */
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
                        CompletableFuture.completedFuture(new byte[] {answer(from, new ByteReader(request))}));
    }

    private byte answer(NodeId from, ByteReader request) {
        String leader = request.text();
        Claim theirs = new Claim(new Position(request.varint(), request.varint()), from);
        RaftPeerId known = division.getInfo().getLeaderId();
        if (!leader.equals(known == null ? NONE : known.toString()) || (known == null && isLeftToOthers())) {
            return AFTER_ME;
        }
        if (known != null && !isGone(known)) {
            return NOT_NOW;
        }
        return theirs.compareTo(claim()) < 0 ? GO_ON : AFTER_ME;
    }

    private Claim claim() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return new Claim(
                last == null ? new Position(0, 0) : new Position(last.getTerm(), last.getIndex()), transport.self());
    }

    /** On a voter, regularly: stands for election if the leader's process has ended and nobody has a better claim. */
    void poll() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        led |= leader != null;
        pause.updateAndGet(polls -> Math.max(0, polls - 1));
        if ((leader == null && isLeftToOthers()) || !division.getInfo().isFollower()) {
            return;
        }
        if (leader == null || isGone(leader)) {
            if (!asking.getAndSet(true)) {
                stand(leader).whenComplete((_, _) -> asking.set(false));
            }
        } else if (brokenLink(leader).isPresent()) {
            // Only for something to send is a link made again, and only that tells whether somebody is there.
            transport.call(Peers.node(leader), RaftServices.INTRODUCE, new byte[0], ANSWER_WAIT_MAX);
        }
    }

    /** Is the link to the leader down, or has this node not had a leader since it started? */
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
        List<CompletableFuture<Byte>> answers = voters.stream()
                .map(RaftPeer::getId)
                .filter(voter -> !voter.equals(leader) && !voter.equals(division.getId()))
                .map(voter -> ask(Peers.node(voter), leader, own))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> {
                            if (isAgreed(
                                            answers.stream()
                                                    .map(CompletableFuture::join)
                                                    .toList(),
                                            voters.size())
                                    && Objects.equals(leader, division.getInfo().getLeaderId())) {
                                callElection(leader, own.last());
                            }
                        },
                        Thread::startVirtualThread);
    }

    private static boolean isAgreed(List<Byte> answers, int voters) {
        int agreed = 1 + Collections.frequency(answers, GO_ON);
        return agreed * 2 > voters && !answers.contains(AFTER_ME);
    }

    private CompletableFuture<Byte> ask(NodeId voter, @Nullable RaftPeerId leader, Claim own) {
        byte[] question = new ByteWriter(64)
                .text(leader == null ? NONE : leader.toString())
                .varint(own.last().term())
                .varint(own.last().index())
                .toArray();
        return transport
                .call(voter, RaftServices.SUCCEED, question, ANSWER_WAIT_MAX)
                .handle((answer, failure) -> failure == null ? answer[0] : NOT_NOW);
    }

    /** As if the leader had handed over. */
    private void callElection(@Nullable RaftPeerId leader, Position last) {
        if (leader == null) {
            pause.set(POLLS_BETWEEN_ELECTIONS);
            LOG.info("a majority is there and knows no leader: calling an election");
        } else {
            LOG.info("the leader {} has ended, nobody listens there: calling an election", leader);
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
            LOG.info(
                    "an election could not be called, the followers' timeouts will see to it: {}", Failures.message(e));
        }
    }
}

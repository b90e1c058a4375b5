package meridian.raft;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;

/**
 * Lets a voter become a learner while it runs. Ratis 3.3.0 keeps it in the role of a follower until it restarts, and would shut
 * it down at its next election timeout.
 */
final class Demotion {
    private final RaftServer server;
    private final RaftServer.Division division;
    private boolean paused;

    Demotion(RaftServer server, RaftServer.Division division) {
        this.server = server;
        this.division = division;
    }

    /** By the newest configuration in this node's log. */
    static boolean isLearner(RaftServer.Division division) {
        return division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                .anyMatch(each -> each.getId().equals(division.getId()));
    }

    /** Pauses this node's elections while it is a learner, and resumes them afterwards. After a failure the next call retries. */
    synchronized void update() {
        boolean learner = isLearner(division) && !division.getInfo().isListener();
        if (learner != paused) {
            RaftGroupId group = division.getMemberId().getGroupId();
            try {
                RaftClientReply reply = server.leaderElectionManagement(
                        learner
                                ? LeaderElectionManagementRequest.newPause(
                                        ClientId.randomId(), server.getId(), group, CallId.getAndIncrement())
                                : LeaderElectionManagementRequest.newResume(
                                        ClientId.randomId(), server.getId(), group, CallId.getAndIncrement()));
                paused = reply.isSuccess() ? learner : paused;
            } catch (IOException _) {
                // The division is starting or closing.
            }
        }
    }

    /** The leader would tell a candidate to shut down if it has missed its own demotion. */
    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        RequestVoteReplyProto reply = server.requestVote(request);
        boolean isMember =
                division.getRaftConf().getPeer(candidate, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
        return isMember ? reply.toBuilder().setShouldShutdown(false).build() : reply;
    }
}

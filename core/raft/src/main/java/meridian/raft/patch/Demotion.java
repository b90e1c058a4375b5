package meridian.raft.patch;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Elections;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a voter become a learner while it runs. Ratis 3.3 keeps it in the role of a follower until it restarts, and would shut
 * it down at its next election timeout.
 */
public final class Demotion {
    private static final Logger LOG = LoggerFactory.getLogger(Demotion.class);

    private final RaftServer server;
    private final RaftServer.Division division;
    private volatile boolean paused;

    public Demotion(RaftServer server, RaftServer.Division division) {
        this.server = server;
        this.division = division;
    }

    /** Returns whether the newest configuration in this node's log makes it a learner. */
    public static boolean isLearner(RaftServer.Division division) {
        return division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                .anyMatch(each -> each.getId().equals(division.getId()));
    }

    /** Pauses this node's elections while it is a learner, and resumes them afterwards. */
    public void update() {
        // A loop, since a snapshot notification changes the configuration without the lock.
        while (paused != isLearner(division)) {
            synchronized (division) {
                paused = isLearner(division);
                Elections.setPaused(division, paused);
                LOG.info(
                        "{} {}",
                        division.getMemberId(),
                        paused
                                ? "is a learner: pausing its elections"
                                : "is no longer a learner: resuming its elections");
            }
        }
    }

    /** The leader would tell a candidate to shut down if it has missed its own demotion. */
    public RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        RequestVoteReplyProto reply = server.requestVote(request);
        boolean isMember =
                division.getRaftConf().getPeer(candidate, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null;
        return isMember ? reply.toBuilder().setShouldShutdown(false).build() : reply;
    }
}

package meridian.raft.patch;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Passes the leader's snapshot notifications to Ratis, and repeats the last one when its snapshot has been fetched. Ratis installs the
 * snapshot only at that repetition, and accepts no entries until then. But there may be a new leader, whose log starts elsewhere or has all
 * missing entries.
 */
public final class SnapshotNotices {
    private final RaftServer server;
    private volatile @Nullable NotificationProto pending;

    public SnapshotNotices(RaftServer server) {
        this.server = server;
    }

    /** Returns whether Ratis waits for the repetition of a notification. */
    public boolean isPending() {
        return pending != null;
    }

    public synchronized InstallSnapshotReplyProto deliver(InstallSnapshotRequestProto request) throws IOException {
        InstallSnapshotReplyProto reply = install(request);
        if (reply.getResult() == InstallSnapshotResult.IN_PROGRESS) {
            pending = request.getNotification();
        } else if (reply.getResult() == InstallSnapshotResult.SNAPSHOT_INSTALLED) {
            pending = null;
        }
        return reply;
    }

    /** Ratis stores the group's members here. If that fails it would use them anyway, and forget them at a restart. */
    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        try {
            return server.installSnapshot(request);
        } catch (RaftException refusal) {
            throw refusal;
        } catch (IOException e) {
            RaftGroupId group =
                    ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId());
            server.getDivision(group).getStateMachine().event().notifyLogFailed(e, null);
            throw e;
        }
    }

    /** Repeats the pending notification in the name of the current leader. */
    public void repeat(RaftRpcRequestProto leader, long term) throws IOException {
        NotificationProto notice = pending;
        if (notice != null) {
            deliver(InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(leader)
                    .setLeaderTerm(term)
                    .setNotification(notice)
                    .build());
        }
    }
}

package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.server.RaftServer;

/** Gives {@code meridian.raft.patch} access to a division's own methods for requests that Ratis would pass to its executor. */
public final class AdminRequests {
    private AdminRequests() {}

    public static CompletableFuture<RaftClientReply> submit(
            RaftServer.Division division, SetConfigurationRequest request) throws IOException {
        return ((RaftServerImpl) division).setConfigurationAsync(request);
    }

    public static CompletableFuture<RaftClientReply> submit(
            RaftServer.Division division, TransferLeadershipRequest request) throws IOException {
        return ((RaftServerImpl) division).transferLeadershipAsync(request);
    }

    /** Makes the checks of {@code setConfigurationAsync}, except that for a change of the ids. */
    public static CompletableFuture<RaftClientReply> setAddresses(
            RaftServer.Division division, SetConfigurationRequest request) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            LeaderStateImpl leader =
                    server.getRole().getLeaderState().orElseThrow(() -> new IOException("this node is not the leader"));
            RaftConfigurationImpl current = server.getRaftConf();
            List<RaftPeer> voters = request.getArguments().getPeersInNewConf(RaftPeerRole.FOLLOWER);
            if (!server.getInfo().isLeaderReady()
                    || leader.inStagingState()
                    || !server.getState().isConfCommitted()
                    || !current.hasNoChange(voters, request.getArguments().getPeersInNewConf(RaftPeerRole.LISTENER))) {
                throw new ReconfigurationInProgressException("the members are changing");
            }
            return leader.startSetConfiguration(request, voters).getFuture();
        }
    }
}

package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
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
}

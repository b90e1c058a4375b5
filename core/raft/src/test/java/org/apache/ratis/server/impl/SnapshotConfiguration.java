package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;

/** The last step of a snapshot notification. Ratis takes it without its lock, so the follower may be a candidate again. */
public final class SnapshotConfiguration {
    private SnapshotConfiguration() {}

    public static void install(RaftServer.Division leader, RaftServer.Division follower) {
        ((RaftServerImpl) follower).getState().setRaftConf(leader.getRaftConf());
    }
}

package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;

/** Pauses a member's elections. Ratis 3.3's request for this runs on another thread, and lets a running election continue. */
public final class Elections {
    private Elections() {}

    /** Does not block. The caller holds the division's lock. */
    public static void setPaused(RaftServer.Division division, boolean paused) {
        RoleInfo role = ((RaftServerImpl) division).getRole();
        role.setLeaderElectionPause(paused);
        if (paused) {
            role.shutdownLeaderElection();
        }
    }
}

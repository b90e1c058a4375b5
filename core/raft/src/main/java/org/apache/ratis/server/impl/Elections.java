package org.apache.ratis.server.impl;

import meridian.base.Invariant;
import org.apache.ratis.server.RaftServer;

/**
 * Gives {@code meridian.raft.patch} access to a member's elections, which are package-private in Ratis.
 */
public final class Elections {
    private Elections() {}

    /** Returns the thread that waits for the election timeout of a follower or a learner. */
    public static Thread timer(RaftServer.Division division) {
        return ((RaftServerImpl) division).getRole().getFollowerState().orElseThrow();
    }

    /** Pauses or resumes elections without blocking. Ratis' own request for this runs on another thread, and lets a running election continue. */
    public static void setPaused(RaftServer.Division division, boolean paused) {
        Invariant.check(Thread.holdsLock(division), "an election could start while elections are being paused");
        RoleInfo role = ((RaftServerImpl) division).getRole();
        role.setLeaderElectionPause(paused);
        if (paused) {
            role.shutdownLeaderElection();
        }
    }
}

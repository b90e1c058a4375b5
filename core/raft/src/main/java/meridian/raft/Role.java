package meridian.raft;

/** A node's Raft role. */
public enum Role {
    LEADER,
    FOLLOWER,
    CANDIDATE,
    /** Receives the log without a vote. */
    LEARNER
}

package meridian.raft;

/** Log events for the replicator. Called on Ratis' threads: must not block. */
interface RaftEvents {
    void roleChanged();

    void membersChanged();

    /** An entry of the log was applied. */
    void applied();

    /** The state machine's state is durable up to a newer position. */
    void persisted();

    /** A fatal error on this node. */
    void failed(String what, Throwable cause);
}

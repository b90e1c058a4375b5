package meridian.raft;

import meridian.net.Service;
import meridian.net.Service.Lane;

/** The RPC services between the nodes of a group. The numbers are on the wire and must never change. */
final class RaftServices {
    /** Ratis: log entries. */
    static final Service APPEND = new Service(1, "raft-append", Lane.BULK);
    /** Ratis: appends without entries, which carry the leader's liveness and commit index. */
    static final Service HEARTBEAT = new Service(2, "raft-heartbeat", Lane.URGENT);

    static final Service VOTE = new Service(3, "raft-vote", Lane.URGENT);
    static final Service NOTIFY_SNAPSHOT = new Service(4, "raft-notify-snapshot", Lane.URGENT);
    static final Service START_ELECTION = new Service(5, "raft-start-election", Lane.URGENT);

    /** A batch of commands for the leader. */
    static final Service SUBMIT = new Service(10, "submit", Lane.BULK);
    /** Commands for the leader that may wait there for others. */
    static final Service SUBMIT_WITH_OTHERS = new Service(16, "submit-with-others", Lane.BULK);
    /** A follower requests the index that it must apply before it may read. */
    static final Service READ_INDEX = new Service(11, "read-index", Lane.URGENT);
    /** The leader confirms that the voters know no later term. */
    static final Service CONFIRM_TERM = new Service(12, "confirm-term", Lane.URGENT);

    /** A voter whose leader's process has exited checks with the others whether it may take over. */
    static final Service SUCCEED = new Service(17, "succeed", Lane.URGENT);

    static final Service ASK_LEADER = new Service(13, "ask-leader", Lane.URGENT);
    static final Service CHANGE_MEMBERS = new Service(14, "change-members", Lane.URGENT);
    static final Service TRANSFER_LEADERSHIP = new Service(15, "transfer-leadership", Lane.URGENT);

    static final Service SNAPSHOT_OPEN = new Service(20, "snapshot-open", Lane.URGENT);
    static final Service SNAPSHOT_READ = new Service(21, "snapshot-read", Lane.BULK);
    static final Service SNAPSHOT_CLOSE = new Service(22, "snapshot-close", Lane.URGENT);

    /** Bootstrap: a node without data requests a peer's identity and member list. */
    static final Service INTRODUCE = new Service(30, "introduce", Lane.URGENT);

    /** A node without data requests to join the group, through any member. */
    static final Service JOIN = new Service(31, "join", Lane.URGENT);

    private RaftServices() {}
}

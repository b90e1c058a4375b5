package meridian.spaces;

import meridian.raft.Member;
import meridian.store.GroupControl;

/** A group's log and state on this node, while they are open. */
interface Replica extends AutoCloseable {
    Member self();

    GroupControl control();

    /** Called at every step; writes to the disk when the setting has changed. */
    void setReadLeases(boolean enabled);

    /** Whether its log has seen its removal from the group. */
    boolean isRemoved();

    /** Whether its log has stopped by itself. */
    boolean isStopped();

    @Override
    void close();
}

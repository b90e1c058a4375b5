package meridian.spaces.replica;

import meridian.raft.Member;
import meridian.store.GroupControl;

/** A group's log and state on this node, while they are open. */
public interface Replica extends AutoCloseable {
    Member self();

    GroupControl control();

    /** Switches read leases on or off. It is called at every step, and writes to the disk when the setting has changed. */
    void setReadLeases(boolean enabled);

    /** Returns whether its log has seen its removal from the group. */
    boolean isRemoved();

    /** Returns whether its log has stopped by itself. */
    boolean isStopped();

    /** Returns whether the leader lacks committed entries of this replica, which then must not serve. */
    default boolean hasFoundLostWrites() {
        return false;
    }

    @Override
    void close();
}

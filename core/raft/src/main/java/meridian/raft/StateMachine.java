package meridian.raft;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Encryption;

/**
 * The replicated state machine. One thread at a time calls {@link #apply}, {@link #skip} and {@link #install}; the
 * other methods may be called from any thread at any time.
 *
 * <p>Applying is deterministic: it uses no clock, random source or thread, and gives the same results and the same
 * state on every replica.
 */
public interface StateMachine {
    /**
     * Applies the commands in order and returns one result each. It must not throw: an invalid command gets an error
     * result. An exception stops the node.
     */
    List<Bytes> apply(Entry entry);

    /** Advances the applied position past an entry that holds no commands. */
    void skip(Position position);

    /** Returns the last position applied; after a restart the log continues after it. */
    Position applied();

    /** Returns the position up to which the state would survive a crash: the log before it may be truncated. */
    Position durable();

    /** Makes the applied state durable. Blocks; applying continues meanwhile. */
    void persist();

    /** Opens a snapshot of the whole state as immutable files. Blocks; applying continues meanwhile. */
    Snapshot snapshot();

    /** Replaces the whole state with a received snapshot, whose files the state machine may take over. */
    void install(Path folder);

    /** Returns the members that were added and have not joined yet. No other node may join. */
    default List<UnstartedMember> unstarted() {
        return List.of();
    }

    /** Returns the feature level that the group uses. A node whose version does not support it cannot take part. */
    default int featureLevel() {
        return 1;
    }

    /** Returns the highest {@link #featureLevel} that this version supports. */
    default int newestFeatureLevel() {
        return 1;
    }

    /** Returns how the state is encrypted on disk, and therefore its log too. */
    default Encryption encryption() {
        return Encryption.NONE;
    }

    /** This node's role changed. Must not block. */
    default void roleChanged(Role role, long term) {}

    /** An immutable copy of the state. Closing it frees the files. */
    interface Snapshot extends AutoCloseable {
        Position position();

        Path folder();

        @Override
        void close();
    }
}

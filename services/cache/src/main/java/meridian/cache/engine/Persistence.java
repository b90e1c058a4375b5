package meridian.cache.engine;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A shard's append-only file, as commands and sessions see it. The defaults are those of a cache without one. */
public interface Persistence {
    Persistence NONE = new Persistence() {};

    /** The setting {@code cache.persistence}. */
    enum Mode {
        NONE,
        EVERYSEC,
        ALWAYS
    }

    /** Counts the copies that have fsynced a write, for the reply to {@code WAITAOF}. */
    record Fsynced(long local, long replicas) {
        public static final Fsynced NOWHERE = new Fsynced(0, 0);

        public boolean covers(Fsynced wanted) {
            return local >= wanted.local && replicas >= wanted.replicas;
        }
    }

    default Mode mode() {
        return Mode.NONE;
    }

    default boolean isEnabled() {
        return mode() != Mode.NONE;
    }

    /** Returns whether a backup is being restored. */
    default boolean isLoading() {
        return false;
    }

    /** Returns why commands that add data are refused. */
    default Optional<String> diskRefusal() {
        return Optional.empty();
    }

    /** Returns whether output has to wait for {@link #afterCommit}. */
    default boolean holdsReplies() {
        return false;
    }

    /** Runs actions in order, once a majority has fsynced all earlier writes; never if the clients are disconnected first. */
    default void afterCommit(Runnable action) {
        action.run();
    }

    /** Returns a live count of the copies that have fsynced all writes before this call. */
    default Supplier<Fsynced> fsynced() {
        return () -> Fsynced.NOWHERE;
    }

    /** Requests an fsync on all copies, and calls the listener as they confirm it. Returns a cancel action. */
    default Runnable watchFsyncs(Runnable listener) {
        return () -> {};
    }

    /** Starts a rewrite of the file, for {@code BGREWRITEAOF}. */
    default void rewrite() {
        throw new CommandError("ERR there is no append only file: set cache.persistence in the node's configuration");
    }

    /** Returns additional lines for {@code INFO persistence}. */
    default List<String> info() {
        return List.of();
    }
}

package meridian.cache.engine;

/** Observes clients' changes, key by key. Called by the shard's thread. */
public interface ChangeListener {
    ChangeListener NONE = new ChangeListener() {};

    /** Called before a command that writes. Throws a {@link CommandError} to refuse it. */
    default void admit(Command command) {}

    /**
     * Called for each changed key in the middle of a command, so it must change nothing.
     *
     * @param event the name of the keyspace notification
     */
    default void changed(Database database, byte[] key, String event) {}

    /** Called after a command that writes, also one of a script or a transaction. */
    default void wrote(Database database, Command command, byte[][] args) {}

    default void evicted(Database database, byte[] key) {}
}

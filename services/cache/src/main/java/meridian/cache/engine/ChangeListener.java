package meridian.cache.engine;

/** Observes clients' changes, key by key. Called by the shard's thread. */
public interface ChangeListener {
    ChangeListener NONE = new ChangeListener() {};

    /** Before a command that writes. Throws a {@link CommandError} to refuse it. */
    default void admit(Command command) {}

    /**
     * In the middle of a command: it must change nothing.
     *
     * @param event as keyspace notifications call it
     */
    default void changed(Database database, byte[] key, String event) {}

    /** After a command that writes, also one of a script or a transaction. */
    default void wrote(Database database, Command command, byte[][] args) {}

    default void evicted(Database database, byte[] key) {}
}

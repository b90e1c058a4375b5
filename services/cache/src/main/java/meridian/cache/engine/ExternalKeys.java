package meridian.cache.engine;

/** Keys that are stored elsewhere, and whose commands run there. Called by the shard's thread. */
public interface ExternalKeys {
    ExternalKeys NONE = new ExternalKeys() {
        @Override
        public boolean areNamed(Command command, byte[][] args) {
            return false;
        }

        @Override
        public boolean take(Cache cache, Client client, Command command, byte[][] args) {
            return false;
        }
    };

    /** Whether the command names any of them. */
    boolean areNamed(Command command, byte[][] args);

    /** Replies to the client, now or later. Returns false if it does not handle the command. */
    boolean take(Cache cache, Client client, Command command, byte[][] args);
}

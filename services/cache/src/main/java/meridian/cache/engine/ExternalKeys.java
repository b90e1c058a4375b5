package meridian.cache.engine;

/** Executes the commands on keys that are stored outside the shard. The shard's thread calls it. */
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

    /** Returns whether the command names any of them. */
    boolean areNamed(Command command, byte[][] args);

    /** Replies to the client, now or later. Returns false if it does not handle the command. */
    boolean take(Cache cache, Client client, Command command, byte[][] args);
}

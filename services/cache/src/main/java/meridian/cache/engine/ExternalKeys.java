package meridian.cache.engine;

/** Keys that are kept elsewhere, so that commands about them are run by somebody else. Called by the cache's thread. */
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

    /** Is the command about any of them? */
    boolean areNamed(Command command, byte[][] args);

    /** Answers the client, now or later. Returns false if the command is none of its business. */
    boolean take(Cache cache, Client client, Command command, byte[][] args);
}

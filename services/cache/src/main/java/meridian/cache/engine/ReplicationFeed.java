package meridian.cache.engine;

import java.util.function.IntConsumer;

/** Who has to know of changes, besides clients: those that keep copies. Called by the cache's thread. */
public interface ReplicationFeed {
    /** For a cache without copies. */
    ReplicationFeed NONE = new ReplicationFeed() {
        @Override
        public void changed(Database database, long now, Command command, byte[][] args) {
            // Nobody wants to know.
        }

        @Override
        public void send() {
            // There is nothing.
        }

        @Override
        public int copies() {
            return 0;
        }

        @Override
        public Runnable await(int copies, IntConsumer answer) {
            answer.accept(0);
            return () -> {};
        }
    };

    /**
     * A command has changed something, or may have.
     *
     * @param now the time that counted for it, in milliseconds since 1970
     * @param args which have the same effect wherever they are run
     */
    void changed(Database database, long now, Command command, byte[][] args);

    /** Some commands have been run. */
    void send();

    /** How many there are that have everything but the last moment. */
    int copies();

    /**
     * Returns what cancels it.
     *
     * @param answer told how many have all that was changed until now, as soon as these are so many
     */
    Runnable await(int copies, IntConsumer answer);
}

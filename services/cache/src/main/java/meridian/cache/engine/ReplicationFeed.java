package meridian.cache.engine;

import java.util.function.IntConsumer;

/** Receives a shard's changes for its replicas. The shard's thread calls it. */
public interface ReplicationFeed {
    /** The feed of a cache without replicas discards all changes. */
    ReplicationFeed NONE = new ReplicationFeed() {
        @Override
        public void changed(Database database, long now, Command command, byte[][] args) {
            // There are no replicas.
        }

        @Override
        public void send() {
            // There is nothing.
        }

        @Override
        public int replicas() {
            return 0;
        }

        @Override
        public Runnable await(int replicas, IntConsumer response) {
            response.accept(0);
            return () -> {};
        }
    };

    /**
     * A command has changed something, or may have.
     *
     * @param now its logical time, in Unix milliseconds
     * @param args a deterministic form of the command
     */
    void changed(Database database, long now, Command command, byte[][] args);

    /** Called after a batch of commands. */
    void send();

    /** Returns the number of in-sync replicas. */
    int replicas();

    /**
     * Returns a cancel action.
     *
     * @param response gets the number of replicas that have all earlier changes, once there are this many
     */
    Runnable await(int replicas, IntConsumer response);
}

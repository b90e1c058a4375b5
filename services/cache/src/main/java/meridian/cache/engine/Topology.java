package meridian.cache.engine;

import java.util.List;

/** The slot assignment, for cluster-aware clients. */
public interface Topology {
    /** All shards are local. */
    record Alone(int shard, int shards) implements Topology {
        @Override
        public String self() {
            return "";
        }

        @Override
        public List<Part> parts() {
            return List.of();
        }
    }

    /**
     * A node's client address.
     *
     * @param name of the node
     */
    record Place(String name, String host, int port) {}

    /** A slot range, with its primary and replicas. */
    record Part(int first, int last, Place primary, List<Place> replicas) {}

    /** The node's name. */
    String self();

    /** This cache's shard. */
    int shard();

    int shards();

    /** Whether the key belongs to this shard. */
    default boolean has(byte[] key) {
        return shards() == 1 || Slot.shard(Slot.of(key), shards()) == shard();
    }

    /** The ranges that have a primary now. */
    List<Part> parts();
}

package meridian.cache.engine;

import java.util.List;

/** Tells cluster-aware clients which nodes hold each slot. */
public interface Topology {
    /** The topology of a standalone cache, whose shards are all local. */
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

    /** A node's name and client address. */
    record Place(String name, String host, int port) {}

    /** A slot range, with its primary and replicas. */
    record Part(int first, int last, Place primary, List<Place> replicas) {}

    /** Returns the node's name. */
    String self();

    /** Returns this cache's shard. */
    int shard();

    int shards();

    /** Returns whether the key belongs to this shard. */
    default boolean has(byte[] key) {
        return shards() == 1 || Slot.shard(Slot.of(key), shards()) == shard();
    }

    /** Returns the ranges that have a primary now. */
    List<Part> parts();
}

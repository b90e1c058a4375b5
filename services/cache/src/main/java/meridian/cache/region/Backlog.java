package meridian.cache.region;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import meridian.base.ByteWriter;
import meridian.base.Bytes;

/**
 * Replication backlog for another region. It holds only names, so a key that changes often is sent once. If it
 * overflows, or the other region's state is unknown, all keys are sent in a full sync.
 */
final class Backlog {
    private static final long BYTES_MAX = 16 << 20;
    private static final int KEY_OVERHEAD = 256;
    private static final int FIELD_OVERHEAD = 64;

    private final States states;
    private final long bytesMax;
    private final SequencedMap<Key, Set<Bytes>> dirty = new LinkedHashMap<>();
    private final Set<Key> unconfirmed = new HashSet<>();
    private States.Scan full;
    private long bytes;

    /** @param sharing the number of backlogs that share the memory */
    Backlog(States states, int sharing) {
        this.states = states;
        this.bytesMax = BYTES_MAX / sharing;
        this.full = states.scan();
    }

    void add(Delta delta) {
        Set<Bytes> names = dirty.computeIfAbsent(delta.key(), key -> {
            bytes += KEY_OVERHEAD + key.name().length();
            return new HashSet<>();
        });
        for (Bytes name : delta.fields().keySet()) {
            bytes += names.add(name) ? FIELD_OVERHEAD + name.length() : 0;
        }
        if (bytes > bytesMax) {
            addAll();
        }
    }

    void addAll() {
        dirty.clear();
        bytes = 0;
        full = states.scan();
    }

    /** The next deltas, of about this many bytes. The previous batch has been confirmed. */
    byte[] nextBatch(int wanted) {
        unconfirmed.clear();
        ByteWriter out = new ByteWriter(KEY_OVERHEAD);
        boolean synchronising = full.hasMore();
        while (out.length() < wanted / 2 && full.hasMore()) {
            full.next(1).forEach(key -> write(key, states.names(key), out));
        }
        while (out.length() < wanted && !dirty.isEmpty()) {
            Map.Entry<Key, Set<Bytes>> next = dirty.pollFirstEntry();
            Key key = next.getKey();
            bytes -= KEY_OVERHEAD
                    + key.name().length()
                    + next.getValue().stream()
                            .mapToLong(name -> FIELD_OVERHEAD + name.length())
                            .sum();
            // A region that may not have the key yet must not show part of it.
            write(key, synchronising ? states.names(key) : next.getValue(), out);
        }
        return out.toArray();
    }

    private void write(Key key, Set<Bytes> names, ByteWriter out) {
        unconfirmed.add(key);
        states.delta(key, names).write(out);
    }

    boolean has(Key key) {
        return full.hasMore() || dirty.containsKey(key) || unconfirmed.contains(key);
    }

    /** In keys. */
    long size() {
        return full.hasMore() ? states.size() : (long) dirty.size() + unconfirmed.size();
    }
}

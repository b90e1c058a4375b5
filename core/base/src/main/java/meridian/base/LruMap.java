package meridian.base;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A map that evicts its least recently used entry when it is full. Unlike Caffeine it always admits a new entry, which a limit on
 * clients relies on, and it is deterministic. It is not thread-safe.
 */
@SuppressWarnings("serial") // It is never serialized.
public final class LruMap<K, V> extends LinkedHashMap<K, V> {
    private final int entriesMax;

    public LruMap(int entriesMax) {
        super(16, 0.75f, true);
        this.entriesMax = entriesMax;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > entriesMax;
    }
}

package meridian.base;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A map in insertion order that returns its memory as entries are removed. The JDK's maps keep their largest table, so a client that
 * fills and empties one would hold memory that no budget counts. It is not thread-safe.
 */
public final class ShrinkingMap<K, V> extends AbstractMap<K, V> {
    private static final int SMALL = 8;
    private static final int SLACK_FACTOR = 4;

    private Map<K, V> entries = LinkedHashMap.newLinkedHashMap(1);
    private int peakSize;

    public static <T> Set<T> newSet() {
        return Collections.newSetFromMap(new ShrinkingMap<>());
    }

    @Override
    public int size() {
        return entries.size();
    }

    @Override
    public boolean containsKey(Object key) {
        return entries.containsKey(key);
    }

    @Override
    public @Nullable V get(Object key) {
        return entries.get(key);
    }

    @Override
    public @Nullable V put(K key, V value) {
        V previous = entries.put(key, value);
        peakSize = Math.max(peakSize, entries.size());
        return previous;
    }

    @Override
    public @Nullable V remove(Object key) {
        V previous = entries.remove(key);
        shrink();
        return previous;
    }

    @Override
    public void clear() {
        entries.clear();
        shrink();
    }

    private void shrink() {
        if (peakSize > SMALL && entries.size() < peakSize / SLACK_FACTOR) {
            entries = new LinkedHashMap<>(entries);
            peakSize = entries.size();
        }
    }

    /** The view is valid until the next removal from the map. */
    @Override
    public Set<Entry<K, V>> entrySet() {
        return entries.entrySet();
    }
}

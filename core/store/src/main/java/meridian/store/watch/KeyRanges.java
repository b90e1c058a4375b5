package meridian.store.watch;

import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/** A union of key ranges. Adjacent ranges are merged, so a key is looked up in one step. */
public final class KeyRanges {
    /** The start of each and its end, {@link Bytes#EMPTY} for none. */
    private final TreeMap<Bytes, Bytes> ends = new TreeMap<>();

    public int size() {
        return ends.size();
    }

    public void add(KeyRange range) {
        if (range.isEmpty()) {
            return;
        }
        Bytes start = range.start();
        Bytes end = range.end();
        Map.Entry<Bytes, Bytes> next = ends.floorEntry(start);
        if (next == null || !reaches(next.getValue(), start)) {
            next = ends.higherEntry(start);
        }
        while (next != null && reaches(end, next.getKey())) {
            ends.remove(next.getKey());
            start = start.compareTo(next.getKey()) < 0 ? start : next.getKey();
            end = reaches(end, next.getValue()) && !next.getValue().isEmpty() ? end : next.getValue();
            next = ends.higherEntry(start);
        }
        ends.put(start, end);
    }

    public void addAll(KeyRanges others) {
        others.ends.forEach((start, end) -> add(new KeyRange(start, end)));
    }

    private static boolean reaches(Bytes end, Bytes key) {
        return end.isEmpty() || end.compareTo(key) >= 0;
    }

    public boolean contains(Bytes key) {
        Map.Entry<Bytes, Bytes> range = ends.floorEntry(key);
        return range != null && new KeyRange(range.getKey(), range.getValue()).contains(key);
    }

    public List<KeyRange> toList() {
        return ends.entrySet().stream()
                .map(each -> new KeyRange(each.getKey(), each.getValue()))
                .toList();
    }

    public boolean overlaps(KeyRange range) {
        Bytes next = ends.higherKey(range.start());
        return !range.isEmpty() && (contains(range.start()) || (next != null && range.contains(next)));
    }

    public boolean overlaps(KeyRanges others) {
        if (others.size() < size()) {
            return others.overlaps(this);
        }
        for (Map.Entry<Bytes, Bytes> range : ends.entrySet()) {
            if (others.overlaps(new KeyRange(range.getKey(), range.getValue()))) {
                return true;
            }
        }
        return false;
    }

    /** Iterates over the smaller of the two sets. */
    public boolean containsAny(NavigableSet<Bytes> keys) {
        if (keys.size() <= ends.size()) {
            return keys.stream().anyMatch(this::contains);
        }
        return ends.entrySet().stream().anyMatch(range -> {
            Bytes first = keys.ceiling(range.getKey());
            return first != null && new KeyRange(range.getKey(), range.getValue()).contains(first);
        });
    }
}

package meridian.edge.route;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map that looks up substrings without allocating them. */
final class SubstringMap<T> {
    private static final int FACTOR = 31;

    private final @Nullable Slot<T>[] slots;

    SubstringMap(Map<String, T> values) {
        // At most half full, so that misses are fast.
        slots = slots(Integer.highestOneBit(Math.max(1, values.size())) * 4);
        values.forEach((word, value) -> {
            int at = hash(word, 0, word.length()) & (slots.length - 1);
            while (slots[at] != null) {
                at = (at + 1) & (slots.length - 1);
            }
            slots[at] = new Slot<>(word, value);
        });
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <T> @Nullable Slot<T>[] slots(int count) {
        return new Slot[count];
    }

    @Nullable
    T get(String text, int from, int to) {
        int at = hash(text, from, to) & (slots.length - 1);
        for (Slot<T> slot = slots[at]; slot != null; slot = slots[at]) {
            if (slot.word.length() == to - from && text.startsWith(slot.word, from)) {
                return slot.value;
            }
            at = (at + 1) & (slots.length - 1);
        }
        return null;
    }

    private static int hash(String text, int from, int to) {
        int hash = 0;
        for (int i = from; i < to; i++) {
            hash = FACTOR * hash + text.charAt(i);
        }
        return hash ^ (hash >>> Short.SIZE);
    }

    private record Slot<T>(String word, T value) {}
}

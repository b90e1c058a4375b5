package meridian.cache.command;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.base.Randomness;
import meridian.cache.engine.CommandError;

/**
 * Random sampling from a collection.
 *
 * @param any returns a random element
 * @param all visits all elements
 */
record RandomChoice(int size, Supplier<byte[]> any, Consumer<Consumer<byte[]>> all) {
    private static final long REPEATED_MAX = 10_000_000;

    /** @param count that many distinct elements; if negative, its absolute value, with possible repeats */
    List<byte[]> choose(long count, Randomness randomness) {
        List<byte[]> chosen = new ArrayList<>();
        if (size == 0) {
            return chosen;
        }
        if (count < 0) {
            if (count < -REPEATED_MAX) {
                throw new CommandError("ERR value is out of range");
            }
            for (long i = count; i < 0; i++) {
                chosen.add(any.get());
            }
        } else if (count >= size / 2) {
            all.accept(chosen::add);
            int wanted = (int) Math.min(count, size);
            for (int i = 0; i < wanted; i++) {
                int other = i + randomness.nextInt(size - i);
                byte[] swapped = chosen.set(i, chosen.get(other));
                chosen.set(other, swapped);
            }
            chosen.subList(wanted, size).clear();
        } else {
            Set<byte[]> seen = Collections.newSetFromMap(new IdentityHashMap<>());
            while (chosen.size() < count) {
                byte[] next = any.get();
                if (seen.add(next)) {
                    chosen.add(next);
                }
            }
        }
        return chosen;
    }
}

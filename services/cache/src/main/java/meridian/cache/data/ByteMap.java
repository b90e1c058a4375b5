package meridian.cache.data;

import java.util.Arrays;
import java.util.function.BiConsumer;
import meridian.base.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * A hash table from byte strings to values that can be scanned while it changes. Slots are in hash order at any size,
 * so a cursor is a hash and survives a resize.
 */
public final class ByteMap<V> {
    private static final int SLOTS_MIN = 4;

    private byte[] @Nullable [] keys = new byte[SLOTS_MIN][];
    private @Nullable Object[] values = new Object[SLOTS_MIN];
    private int[] hashes = new int[SLOTS_MIN];
    private int size;
    private long bytes = slots();

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Its memory usage, without the values. */
    long bytes() {
        return bytes;
    }

    private long slots() {
        return (long) keys.length * (Sizes.REFERENCE * 2 + Integer.BYTES);
    }

    private int home(int hash) {
        return hash >>> (Integer.SIZE - Integer.numberOfTrailingZeros(keys.length));
    }

    private int next(int slot) {
        return (slot + 1) & (keys.length - 1);
    }

    /** Where the key is, or the free slot for it. */
    private int find(byte[] key, int hash) {
        int slot = home(hash);
        while (true) {
            byte[] there = keys[slot];
            if (there == null || (hashes[slot] == hash && Arrays.equals(there, key))) {
                return slot;
            }
            slot = next(slot);
        }
    }

    public @Nullable V get(byte[] key) {
        return value(find(key, Hashing.hash(key)));
    }

    @SuppressWarnings("unchecked") // Nothing else is put there.
    private @Nullable V value(int slot) {
        return (V) values[slot];
    }

    public boolean contains(byte[] key) {
        return keys[find(key, Hashing.hash(key))] != null;
    }

    /** Returns the previous value. */
    public @Nullable V put(byte[] key, V value) {
        int hash = Hashing.hash(key);
        int slot = find(key, hash);
        V before = value(slot);
        if (keys[slot] == null) {
            if (size + 1 > keys.length - keys.length / 4) {
                resize(keys.length * 2);
                slot = find(key, hash);
            }
            keys[slot] = key;
            hashes[slot] = hash;
            size++;
            bytes += Sizes.of(key);
        }
        values[slot] = value;
        return before;
    }

    private void resize(int slots) {
        byte[] @Nullable [] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        int[] oldHashes = hashes;
        bytes -= slots();
        keys = new byte[slots][];
        values = new Object[slots];
        hashes = new int[slots];
        bytes += slots();
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldKeys[i] != null) {
                int slot = home(oldHashes[i]);
                while (keys[slot] != null) {
                    slot = next(slot);
                }
                keys[slot] = oldKeys[i];
                values[slot] = oldValues[i];
                hashes[slot] = oldHashes[i];
            }
        }
    }

    /** Returns the removed value. */
    public @Nullable V remove(byte[] key) {
        int slot = find(key, Hashing.hash(key));
        byte[] there = keys[slot];
        if (there == null) {
            return null;
        }
        V removed = value(slot);
        bytes -= Sizes.of(there);
        size--;
        close(slot);
        if (keys.length > SLOTS_MIN && size < keys.length / 8) {
            resize(keys.length / 2);
        }
        return removed;
    }

    /** Backward-shift deletion: moves displaced entries into the gap. */
    private void close(int gap) {
        int free = gap;
        for (int slot = next(gap); keys[slot] != null; slot = next(slot)) {
            int distance = (slot - home(hashes[slot])) & (keys.length - 1);
            if (distance >= ((slot - free) & (keys.length - 1))) {
                keys[free] = keys[slot];
                values[free] = values[slot];
                hashes[free] = hashes[slot];
                free = slot;
            }
        }
        keys[free] = null;
        values[free] = null;
    }

    /** In no particular order. The map must not change meanwhile. */
    public void forEach(BiConsumer<? super byte[], ? super V> visitor) {
        for (int slot = 0; slot < keys.length; slot++) {
            visit(slot, visitor);
        }
    }

    private void visit(int slot, BiConsumer<? super byte[], ? super V> visitor) {
        byte[] key = keys[slot];
        V value = value(slot);
        if (key != null && value != null) {
            visitor.accept(key, value);
        }
    }

    /**
     * One step of a scan that visits every entry that exists throughout, some possibly twice.
     *
     * @param cursor from the last step; 0 to start
     * @param count the approximate entries per step
     * @return the next cursor, or 0 at the end
     */
    public long scan(long cursor, int count, BiConsumer<? super byte[], ? super V> visitor) {
        int shift = Integer.SIZE - Integer.numberOfTrailingZeros(keys.length);
        int seen = 0;
        for (int home = (int) (cursor >>> shift); home < keys.length; home++) {
            if (seen >= count) {
                return (long) home << shift;
            }
            for (int slot = home; keys[slot] != null; slot = next(slot)) {
                if (home(hashes[slot]) == home) {
                    visit(slot, visitor);
                    seen++;
                }
            }
        }
        return 0;
    }

    /** A uniformly random key. The map must not be empty. */
    public byte[] random(Randomness randomness) {
        while (true) {
            byte[] key = keys[randomness.nextInt(keys.length)];
            if (key != null) {
                return key;
            }
        }
    }
}

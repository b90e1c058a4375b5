package meridian.cache.data;

import java.util.function.LongConsumer;
import meridian.base.Randomness;

/** Hash index from keys to entry addresses: segments with linear probing, in hash order so that a SCAN cursor survives a resize. */
final class KeyIndex {
    private static final int SEGMENT_BITS = 8;
    private static final int SLOTS_MIN = 8;

    /** Each is a table of {@code hash:32 | address/8:32}, with 0 for a free slot. */
    private final long[][] segments = new long[1 << SEGMENT_BITS][];

    private final int[] counts = new int[1 << SEGMENT_BITS];
    private final KeyMatcher matcher;
    private long indexBytes;

    @FunctionalInterface
    interface KeyMatcher {
        boolean isKey(long address, byte[] key);
    }

    KeyIndex(KeyMatcher matcher) {
        this.matcher = matcher;
    }

    long bytes() {
        return indexBytes;
    }

    /** The key's slot in its segment, or -1. It is valid until the next insertion or removal. */
    int slot(byte[] key, int hash) {
        long[] table = segments[segment(hash)];
        if (table == null) {
            return -1;
        }
        int slot = home(hash, table);
        for (long word = table[slot]; word != 0; word = table[slot]) {
            if (hashOf(word) == hash && matcher.isKey(addressOf(word), key)) {
                return slot;
            }
            slot = (slot + 1) & (table.length - 1);
        }
        return -1;
    }

    /** Returns the content of the slot at which a lookup begins. */
    long firstSlot(int hash) {
        long[] table = segments[segment(hash)];
        return table == null ? 0 : table[home(hash, table)];
    }

    /** Returns the first entry with this hash, without comparing its key, or {@link Keyspace#NONE}. */
    long likelyAddress(int hash) {
        long[] table = segments[segment(hash)];
        if (table != null) {
            for (int slot = home(hash, table); table[slot] != 0; slot = (slot + 1) & (table.length - 1)) {
                if (hashOf(table[slot]) == hash) {
                    return addressOf(table[slot]);
                }
            }
        }
        return Keyspace.NONE;
    }

    long address(int hash, int slot) {
        return addressOf(segments[segment(hash)][slot]);
    }

    void setAddress(int hash, int slot, long address) {
        segments[segment(hash)][slot] = word(hash, address);
    }

    void remove(int hash, int slot) {
        free(segment(hash), segments[segment(hash)], slot);
    }

    void insert(int hash, long address) {
        int number = segment(hash);
        long[] table = segments[number];
        if (table == null) {
            table = new long[SLOTS_MIN];
            segments[number] = table;
            indexBytes += (long) SLOTS_MIN * Long.BYTES;
        } else if (counts[number] + 1 > table.length - table.length / 4) {
            table = resize(number, table.length * 2);
        }
        enter(table, word(hash, address));
        counts[number]++;
    }

    /** The index must not be empty. */
    long random(Randomness randomness) {
        int number = randomness.nextInt(segments.length);
        while (counts[number] == 0) {
            number = (number + 1) & (segments.length - 1);
        }
        long[] table = segments[number];
        int slot = randomness.nextInt(table.length);
        while (table[slot] == 0) {
            slot = (slot + 1) & (table.length - 1);
        }
        return addressOf(table[slot]);
    }

    long scan(long cursor, int count, LongConsumer visitor) {
        int seen = 0;
        int number = (int) (cursor >>> (Integer.SIZE - SEGMENT_BITS));
        long within = cursor & (1L << (Integer.SIZE - SEGMENT_BITS)) - 1;
        for (; number < segments.length; number++) {
            long[] table = segments[number];
            if (table != null && counts[number] > 0) {
                int shift = Integer.SIZE - SEGMENT_BITS - homeBits(table);
                for (int home = (int) (within >>> shift); home < table.length; home++) {
                    if (seen >= count) {
                        return (long) number << (Integer.SIZE - SEGMENT_BITS) | (long) home << shift;
                    }
                    for (int slot = home; table[slot] != 0; slot = (slot + 1) & (table.length - 1)) {
                        if (home(hashOf(table[slot]), table) == home) {
                            visitor.accept(addressOf(table[slot]));
                            seen++;
                        }
                    }
                }
            }
            within = 0;
        }
        return 0;
    }

    private static int segment(int hash) {
        return hash >>> (Integer.SIZE - SEGMENT_BITS);
    }

    private static int homeBits(long[] table) {
        return Integer.numberOfTrailingZeros(table.length);
    }

    private static int home(int hash, long[] table) {
        return hash << SEGMENT_BITS >>> (Integer.SIZE - homeBits(table));
    }

    private static int hashOf(long word) {
        return (int) (word >>> Integer.SIZE);
    }

    private static long addressOf(long word) {
        // One is added, so that no word is 0.
        return ((word & 0xFFFF_FFFFL) - 1) << 3;
    }

    private static long word(int hash, long address) {
        return (long) hash << Integer.SIZE | ((address >>> 3) + 1);
    }

    private static void enter(long[] table, long word) {
        int slot = home(hashOf(word), table);
        while (table[slot] != 0) {
            slot = (slot + 1) & (table.length - 1);
        }
        table[slot] = word;
    }

    private long[] resize(int number, int slots) {
        long[] old = segments[number];
        long[] table = new long[slots];
        for (long word : old) {
            if (word != 0) {
                enter(table, word);
            }
        }
        indexBytes += (long) (slots - old.length) * Long.BYTES;
        segments[number] = table;
        return table;
    }

    private void free(int number, long[] table, int gap) {
        int mask = table.length - 1;
        int free = gap;
        for (int slot = (gap + 1) & mask; table[slot] != 0; slot = (slot + 1) & mask) {
            if (((slot - home(hashOf(table[slot]), table)) & mask) >= ((slot - free) & mask)) {
                table[free] = table[slot];
                free = slot;
            }
        }
        table[free] = 0;
        counts[number]--;
        if (table.length > SLOTS_MIN && counts[number] < table.length / 8) {
            resize(number, table.length / 2);
        }
    }
}

package meridian.cache.engine;

import java.util.Arrays;

/**
 * Count-min sketch of recent key frequencies, with four small counters per key. They are halved periodically, so that
 * formerly popular keys can be evicted (TinyLFU).
 */
final class FrequencySketch {
    private static final int SIZE_MIN = 1 << 12;
    private static final int SAMPLES_FACTOR = 10;
    private static final long COUNTER = 0xF;
    private static final long HALVED = 0x7777_7777_7777_7777L;
    private static final int ROWS = 4;
    private static final int[] SEEDS = {0x9E3779B9, 0x85EBCA6B, 0xC2B2AE35, 0x27D4EB2F};

    /** Each has sixteen counters. */
    private long[] table = new long[SIZE_MIN];

    private int recorded;

    void record(byte[] key) {
        int hash = Arrays.hashCode(key);
        boolean added = false;
        for (int row = 0; row < ROWS; row++) {
            int spot = spot(hash, row);
            int shift = shift(hash, row);
            if ((table[spot] >>> shift & COUNTER) < COUNTER) {
                table[spot] += 1L << shift;
                added = true;
            }
        }
        if (added && ++recorded >= table.length * SAMPLES_FACTOR) {
            age();
        }
    }

    int of(byte[] key) {
        int hash = Arrays.hashCode(key);
        long lowest = COUNTER;
        for (int row = 0; row < ROWS; row++) {
            lowest = Math.min(lowest, table[spot(hash, row)] >>> shift(hash, row) & COUNTER);
        }
        return (int) lowest;
    }

    private int spot(int hash, int row) {
        int mixed = (hash + row) * SEEDS[row];
        return (mixed ^ mixed >>> 16) & (table.length - 1);
    }

    private static int shift(int hash, int row) {
        return ((hash ^ hash >>> 16) & 3) << 4 | row << 2;
    }

    private void age() {
        for (int i = 0; i < table.length; i++) {
            table[i] = table[i] >>> 1 & HALVED;
        }
        recorded /= 2;
    }

    /** Grows and resets the sketch if it is too small for this many keys. */
    void fit(int keys) {
        if (keys > table.length) {
            table = new long[Integer.highestOneBit(keys) * 2];
            recorded = 0;
        }
    }
}

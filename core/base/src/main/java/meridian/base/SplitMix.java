package meridian.base;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Cheap thread-safe PRNG and hash (SplitMix64: Steele, Lea, Flood, "Fast splittable pseudorandom number
 * generators"). Predictable, so not for secrets.
 */
public final class SplitMix {
    private static final long STEP = 0x9e3779b97f4a7c15L;

    private final AtomicLong state;

    public SplitMix(Randomness seed) {
        this.state = new AtomicLong(seed.nextLong());
    }

    /** A number from 0 (inclusive) to 1 (exclusive). */
    public double roll() {
        return fraction(next());
    }

    public long next() {
        return mix(state.getAndAdd(STEP));
    }

    public static double fraction(long spread) {
        return (spread >>> 11) * 0x1.0p-53;
    }

    /** Deterministic bit mixer that spreads similar inputs over all values. */
    public static long mix(long value) {
        long mixed = value + STEP;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    /** Rendezvous hashing: with nodes ordered by this, a new one takes an equal share of keys from each of the others. */
    public static long rank(long key, NodeId node) {
        return mix(mix(key) + node.name().hashCode());
    }

    /** A 64-bit hash of a text. */
    public static long hash(String text) {
        long hash = 0;
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash ^ text.charAt(i));
        }
        return hash;
    }
}

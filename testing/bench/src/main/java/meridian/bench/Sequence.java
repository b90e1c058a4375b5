package meridian.bench;

/** A deterministic pseudorandom sequence (SplitMix64, Steele et al. 2014). */
public final class Sequence {
    private static final long STEP = 0x9E3779B97F4A7C15L;

    private long state;

    public Sequence(long seed) {
        this.state = mix(seed);
    }

    public long next() {
        state += STEP;
        return mix(state);
    }

    /** Uniform from zero (inclusive) to the bound (exclusive). */
    public long below(long bound) {
        return Math.unsignedMultiplyHigh(next(), bound);
    }

    private static long mix(long seed) {
        long mixed = (seed ^ (seed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}

package meridian.base;

import java.util.Arrays;

/** A source of random numbers. Tests seed it; state machines must never use it. */
@FunctionalInterface
public interface Randomness {
    long nextLong();

    default byte[] nextBytes(int length) {
        ByteWriter bytes = new ByteWriter(length + Long.BYTES);
        while (bytes.length() < length) {
            bytes.u64(nextLong());
        }
        return Arrays.copyOf(bytes.toArray(), length);
    }

    /** Returns a number from 0 to {@code bound - 1}. */
    default int nextInt(int bound) {
        Invariant.check(bound > 0, "bound %d is not positive", bound);
        return (int) Long.remainderUnsigned(nextLong(), bound);
    }

    /** Returns a number from 0 (inclusive) to 1 (exclusive). */
    default double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }
}

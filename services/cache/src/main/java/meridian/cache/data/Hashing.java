package meridian.cache.data;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import meridian.base.Machine;

/** Hash function for byte strings, seeded per process against collision attacks. */
final class Hashing {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long SEED = Machine.randomness().nextLong();
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private Hashing() {}

    static int hash(byte[] text) {
        long hash = SEED ^ text.length;
        int i = 0;
        for (; i + Long.BYTES <= text.length; i += Long.BYTES) {
            hash = mix(hash ^ (long) LONG.get(text, i));
        }
        long rest = 0;
        for (; i < text.length; i++) {
            rest = rest << Byte.SIZE | (text[i] & 0xFF);
        }
        return (int) (mix(hash ^ rest) >>> Integer.SIZE);
    }

    private static long mix(long value) {
        long product = value * MULTIPLIER;
        return (product ^ Long.rotateRight(product, 29)) * MULTIPLIER;
    }
}

package meridian.cache.command;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import meridian.cache.engine.CommandError;
import org.jspecify.annotations.Nullable;

/**
 * HyperLogLog with 16384 registers (Flajolet et al., 2007; the estimator is Ertl's, 2017). The encodings are those of
 * Redis, except that few registers are written in a list format of our own.
 */
final class HyperLogLog {
    private static final int GROUP_BITS = 14;
    private static final int GROUPS = 1 << GROUP_BITS;
    private static final int RUN_BITS = 6;
    private static final int RUN_MAX = Long.SIZE - GROUP_BITS + 1;
    private static final byte[] MARK = {'H', 'Y', 'L', 'L'};
    private static final int HEADER = 16;

    private static final byte DENSE = 0;
    private static final byte SPARSE = 1;
    private static final byte LISTED = 2;
    private static final int LISTED_MAX = 1000;
    private static final int LISTED_BYTES = 3;

    private static final long MULTIPLIER = 0xc6a4a7935bd1e995L;
    private static final int SHIFT = 47;
    private static final long SEED = 0xadc83b19L;
    private static final double ALPHA = 0.7213475204444817;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] runs = new byte[GROUPS];

    static HyperLogLog read(byte[] text) {
        if (text.length < HEADER
                || !Arrays.equals(text, 0, MARK.length, MARK, 0, MARK.length)
                || text[MARK.length] < DENSE
                || text[MARK.length] > LISTED
                || (text[MARK.length] == DENSE && text.length != HEADER + GROUPS * RUN_BITS / Byte.SIZE)) {
            throw new CommandError("WRONGTYPE Key is not a valid HyperLogLog string value.");
        }
        HyperLogLog read = new HyperLogLog();
        switch (text[MARK.length]) {
            case DENSE -> read.readDense(text);
            case SPARSE -> read.readSparse(text);
            default -> read.readListed(text);
        }
        return read;
    }

    private static void requireIntact(boolean intact) {
        if (!intact) {
            throw new CommandError("INVALIDOBJ Corrupted HLL object detected");
        }
    }

    private void readListed(byte[] text) {
        requireIntact((text.length - HEADER) % LISTED_BYTES == 0);
        for (int i = HEADER; i < text.length; i += LISTED_BYTES) {
            int group = (text[i] & 0xFF) << Byte.SIZE | (text[i + 1] & 0xFF);
            requireIntact(group < GROUPS && text[i + 2] > 0 && text[i + 2] < 1 << RUN_BITS);
            runs[group] = text[i + 2];
        }
    }

    private void readDense(byte[] text) {
        byte[] whole = Arrays.copyOf(text, HEADER + GROUPS * RUN_BITS / Byte.SIZE + 1);
        for (int i = 0; i < GROUPS; i++) {
            int bit = i * RUN_BITS;
            int at = HEADER + bit / Byte.SIZE;
            int pair = (whole[at] & 0xFF) | (whole[at + 1] & 0xFF) << Byte.SIZE;
            runs[i] = (byte) (pair >>> bit % Byte.SIZE & (1 << RUN_BITS) - 1);
        }
    }

    /** Redis' run-length sparse encoding. */
    private void readSparse(byte[] text) {
        int group = 0;
        for (int i = HEADER; i < text.length; i++) {
            requireIntact(group < GROUPS);
            int code = text[i] & 0xFF;
            if (code >= 0x80) {
                int length = (code & 3) + 1;
                Arrays.fill(runs, group, Math.min(GROUPS, group + length), (byte) ((code >>> 2 & 0x1F) + 1));
                group += length;
            } else if (code >= 0x40 && i + 1 < text.length) {
                group += ((code & 0x3F) << Byte.SIZE | (text[++i] & 0xFF)) + 1;
            } else {
                group += (code & 0x3F) + 1;
            }
        }
        requireIntact(group == GROUPS);
    }

    byte[] toBytes() {
        int used = 0;
        for (byte run : runs) {
            used += run == 0 ? 0 : 1;
        }
        boolean listed = used <= LISTED_MAX;
        byte[] text = new byte[HEADER + (listed ? used * LISTED_BYTES : GROUPS * RUN_BITS / Byte.SIZE)];
        System.arraycopy(MARK, 0, text, 0, MARK.length);
        text[MARK.length] = listed ? LISTED : DENSE;
        // The cardinality is not cached.
        text[HEADER - 1] = (byte) 0x80;
        int at = HEADER;
        for (int i = 0; i < GROUPS; i++) {
            if (runs[i] != 0 && listed) {
                text[at++] = (byte) (i >>> Byte.SIZE);
                text[at++] = (byte) i;
                text[at++] = runs[i];
            } else if (runs[i] != 0) {
                int bit = i * RUN_BITS;
                int place = HEADER + bit / Byte.SIZE;
                int shifted = runs[i] << bit % Byte.SIZE;
                text[place] |= (byte) shifted;
                if (shifted > 0xFF) {
                    text[place + 1] |= (byte) (shifted >>> Byte.SIZE);
                }
            }
        }
        return text;
    }

    boolean add(byte[] thing) {
        long hash = hash(thing);
        int group = (int) hash & (GROUPS - 1);
        byte run = (byte) (Long.numberOfTrailingZeros(hash >>> GROUP_BITS | 1L << (Long.SIZE - GROUP_BITS)) + 1);
        if (run <= runs[group]) {
            return false;
        }
        runs[group] = run;
        return true;
    }

    void merge(@Nullable HyperLogLog other) {
        if (other != null) {
            for (int i = 0; i < GROUPS; i++) {
                runs[i] = (byte) Math.max(runs[i], other.runs[i]);
            }
        }
    }

    /** MurmurHash64A. */
    private static long hash(byte[] thing) {
        long hash = SEED ^ thing.length * MULTIPLIER;
        int i = 0;
        for (; i + Long.BYTES <= thing.length; i += Long.BYTES) {
            long word = (long) LONG.get(thing, i) * MULTIPLIER;
            hash = (hash ^ (word ^ word >>> SHIFT) * MULTIPLIER) * MULTIPLIER;
        }
        if (i < thing.length) {
            for (int j = thing.length - 1; j >= i; j--) {
                hash ^= (thing[j] & 0xFFL) << ((j - i) * Byte.SIZE);
            }
            hash *= MULTIPLIER;
        }
        hash = (hash ^ hash >>> SHIFT) * MULTIPLIER;
        return hash ^ hash >>> SHIFT;
    }

    long count() {
        int[] groups = new int[1 << RUN_BITS];
        for (byte run : runs) {
            groups[run]++;
        }
        double z = GROUPS * tau((GROUPS - groups[RUN_MAX]) / (double) GROUPS);
        for (int run = RUN_MAX - 1; run >= 1; run--) {
            z = (z + groups[run]) * 0.5;
        }
        z += GROUPS * sigma(groups[0] / (double) GROUPS);
        return Math.round(ALPHA * GROUPS * GROUPS / z);
    }

    private static double sigma(double share) {
        if (share == 1) {
            return Double.POSITIVE_INFINITY;
        }
        double x = share;
        double y = 1;
        double z = share;
        double before;
        do {
            x *= x;
            before = z;
            z += x * y;
            y += y;
        } while (before != z);
        return z;
    }

    private static double tau(double share) {
        if (share == 0 || share == 1) {
            return 0;
        }
        double x = share;
        double y = 1;
        double z = 1 - share;
        double before;
        do {
            x = Math.sqrt(x);
            before = z;
            y *= 0.5;
            z -= (1 - x) * (1 - x) * y;
        } while (before != z);
        return z / 3;
    }
}

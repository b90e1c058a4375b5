package meridian.cache.command;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.CommandError;

/**
 * HyperLogLog with 16384 registers (Flajolet et al., 2007; the estimator is Ertl's, 2017). The encodings are those of
 * Redis, except that few registers are written in a list format of our own. Adding an element reads one
 * register, and does not decode the others.
 */
final class HyperLogLog {
    private static final int GROUP_BITS = 14;
    private static final int GROUPS = 1 << GROUP_BITS;
    private static final int RUN_BITS = 6;
    private static final int RUN_MAX = Long.SIZE - GROUP_BITS + 1;
    private static final int RUN_MASK = (1 << RUN_BITS) - 1;
    private static final int MARK = 'H' << 24 | 'Y' << 16 | 'L' << 8 | 'L';
    private static final int HEADER = 16;
    private static final byte CARDINALITY_NOT_CACHED = (byte) 0x80;

    private static final byte DENSE = 0;
    private static final byte SPARSE = 1;
    private static final byte LISTED = 2;
    private static final int DENSE_BYTES = GROUPS * RUN_BITS / Byte.SIZE;
    private static final int LISTED_MAX = 1000;
    private static final int LISTED_BYTES = 3;

    private static final long MULTIPLIER = 0xc6a4a7935bd1e995L;
    private static final int SHIFT = 47;
    private static final long SEED = 0xadc83b19L;
    private static final double ALPHA = 0.7213475204444817;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The encoded registers, without the header. It is a read-only view of the stored value until a register changes. */
    private ByteBuffer registers = ByteBuffer.allocate(0);

    /** Otherwise the registers that are not 0 are listed in ascending order, each as its number and its value. */
    private boolean dense;

    /** Receives the value of a register. */
    private interface RegisterConsumer {
        void accept(int group, int run);
    }

    /** The result refers to the text, so it must not be used once the keyspace has changed. */
    static HyperLogLog read(Keyspace.Text text) {
        ByteBuffer value = ByteBuffer.wrap(text.array())
                .slice(text.offset(), text.length())
                .asReadOnlyBuffer();
        byte encoding = value.limit() < HEADER || value.getInt(0) != MARK ? -1 : value.get(Integer.BYTES);
        if (encoding < DENSE || encoding > LISTED || (encoding == DENSE && value.limit() != HEADER + DENSE_BYTES)) {
            throw new CommandError("WRONGTYPE Key is not a valid HyperLogLog string value.");
        }
        ByteBuffer body = value.position(HEADER).slice();
        HyperLogLog read = new HyperLogLog();
        if (encoding == SPARSE) {
            read.addSparse(body);
        } else {
            read.registers = body;
            read.dense = encoding == DENSE;
            requireIntact(read.dense || isValidList(body));
        }
        return read;
    }

    private static void requireIntact(boolean intact) {
        if (!intact) {
            throw new CommandError("INVALIDOBJ Corrupted HLL object detected");
        }
    }

    private static boolean isValidList(ByteBuffer list) {
        boolean valid = list.limit() % LISTED_BYTES == 0;
        for (int at = 0; valid && at < list.limit(); at += LISTED_BYTES) {
            int run = list.get(at + Character.BYTES);
            boolean ascending = at == 0 || list.getChar(at - LISTED_BYTES) < list.getChar(at);
            valid = ascending && list.getChar(at) < GROUPS && run > 0 && run <= RUN_MASK;
        }
        return valid;
    }

    /** Redis' run-length sparse encoding. */
    private void addSparse(ByteBuffer codes) {
        int group = 0;
        while (codes.hasRemaining()) {
            requireIntact(group < GROUPS);
            int code = codes.get() & 0xFF;
            if (code >= 0x80) {
                int end = group + (code & 3) + 1;
                requireIntact(end <= GROUPS);
                while (group < end) {
                    raise(group++, (code >>> 2 & 0x1F) + 1);
                }
            } else if (code >= 0x40 && codes.hasRemaining()) {
                group += ((code & 0x3F) << Byte.SIZE | (codes.get() & 0xFF)) + 1;
            } else {
                group += (code & 0x3F) + 1;
            }
        }
        requireIntact(group == GROUPS);
    }

    /** The result may share its array with this object, which must not be changed afterwards. */
    @SuppressWarnings("ByteBufferBackingArray") // What precedes the buffer in its array is the header.
    byte[] toBytes() {
        ByteBuffer exact = dense && !registers.isReadOnly() ? registers : copyOfRegisters(registers.limit());
        return ByteBuffer.wrap(exact.array())
                .putInt(MARK)
                .put(dense ? DENSE : LISTED)
                .put(HEADER - 1, CARDINALITY_NOT_CACHED)
                .array();
    }

    boolean add(byte[] thing) {
        long hash = hash(thing);
        int run = Long.numberOfTrailingZeros(hash >>> GROUP_BITS | 1L << (Long.SIZE - GROUP_BITS)) + 1;
        return raise((int) hash & (GROUPS - 1), run);
    }

    void merge(HyperLogLog other) {
        other.forEachRegister(this::raise);
    }

    /** Registers that are 0 may be left out. */
    private void forEachRegister(RegisterConsumer consumer) {
        if (dense) {
            for (int group = 0; group < GROUPS; group++) {
                consumer.accept(group, denseRun(group));
            }
        } else {
            for (int at = 0; at < registers.limit(); at += LISTED_BYTES) {
                consumer.accept(registers.getChar(at), registers.get(at + Character.BYTES));
            }
        }
    }

    /** Sets a register if that increases it, and returns whether it did. */
    private boolean raise(int group, int run) {
        return run > 0 && (dense ? raiseDense(group, run) : raiseListed(group, run));
    }

    /** A register of six bits begins in one byte, and may end in the next. */
    private int denseRun(int group) {
        int at = group * RUN_BITS / Byte.SIZE;
        int next = at + 1 < DENSE_BYTES ? registers.get(at + 1) : 0;
        int pair = (registers.get(at) & 0xFF) | (next << Byte.SIZE);
        return (pair >>> (group * RUN_BITS % Byte.SIZE)) & RUN_MASK;
    }

    private boolean raiseDense(int group, int run) {
        int before = denseRun(group);
        if (run <= before) {
            return false;
        }
        makeWritable(DENSE_BYTES);
        int changedBits = (run ^ before) << group * RUN_BITS % Byte.SIZE;
        for (int at = group * RUN_BITS / Byte.SIZE; changedBits != 0; at++, changedBits >>>= Byte.SIZE) {
            registers.put(at, (byte) (registers.get(at) ^ changedBits));
        }
        return true;
    }

    private boolean raiseListed(int group, int run) {
        int length = registers.limit();
        int at = placeInList(group);
        if (at < length && registers.getChar(at) == group) {
            if (run <= registers.get(at + Character.BYTES)) {
                return false;
            }
            makeWritable(length);
        } else if (length < LISTED_MAX * LISTED_BYTES) {
            makeWritable(length + LISTED_BYTES);
            registers.put(at + LISTED_BYTES, registers, at, length - at);
        } else {
            makeDense();
            return raiseDense(group, run);
        }
        registers.putChar(at, (char) group).put(at + Character.BYTES, (byte) run);
        return true;
    }

    /** Returns the offset at which the register is listed, or would be. */
    private int placeInList(int group) {
        int low = 0;
        int high = registers.limit() / LISTED_BYTES;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (registers.getChar(middle * LISTED_BYTES) < group) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * LISTED_BYTES;
    }

    private void makeWritable(int length) {
        if (registers.isReadOnly() || registers.capacity() < length) {
            registers = copyOfRegisters(dense ? length : 2 * length);
        }
        registers.limit(length);
    }

    /** The copy's array has room for the header in front. */
    private ByteBuffer copyOfRegisters(int capacity) {
        return ByteBuffer.allocate(HEADER + capacity).slice(HEADER, capacity).put(0, registers, 0, registers.limit());
    }

    private void makeDense() {
        HyperLogLog copy = new HyperLogLog();
        copy.dense = true;
        copy.makeWritable(DENSE_BYTES);
        copy.merge(this);
        dense = true;
        registers = copy.registers;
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
        groups[0] = GROUPS;
        forEachRegister((_, run) -> {
            groups[0]--;
            groups[run]++;
        });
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

package meridian.console.history;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32;

/**
 * Ring buffer of samples, with the slot derived from the time. No start pointer is stored, and a torn slot is just a
 * missing sample.
 */
final class Ring {
    /** Maximum number of metrics. */
    static final int COLUMNS = 32;

    static final int SLOT_BYTES = Long.BYTES + COLUMNS * Float.BYTES + Integer.BYTES;

    private static final long EMPTY = -1;

    private final long step;
    private final long[] numbers;
    private final float[] values;

    /** @param step in milliseconds */
    Ring(long step, int slots) {
        this.step = step;
        this.numbers = new long[slots];
        this.values = new float[slots * COLUMNS];
        Arrays.fill(numbers, EMPTY);
    }

    long step() {
        return step;
    }

    int slots() {
        return numbers.length;
    }

    /** Retention in milliseconds. */
    long span() {
        return step * numbers.length;
    }

    int slot(long number) {
        return (int) (number % numbers.length);
    }

    boolean has(long number) {
        return number >= 0 && numbers[slot(number)] == number;
    }

    /** NaN if missing. */
    float get(long number, int column) {
        return has(number) ? values[slot(number) * COLUMNS + column] : Float.NaN;
    }

    /** @param number of the step since 1970 */
    void put(long number, float[] row) {
        numbers[slot(number)] = number;
        System.arraycopy(row, 0, values, slot(number) * COLUMNS, COLUMNS);
    }

    /** The mean of the existing steps in (first, last]. */
    float mean(long first, long last, int column) {
        double sum = 0;
        int count = 0;
        for (long number = Math.max(first + 1, last - numbers.length + 1); number <= last; number++) {
            float value = get(number, column);
            if (!Float.isNaN(value)) {
                sum += value;
                count++;
            }
        }
        return count == 0 ? Float.NaN : (float) (sum / count);
    }

    /** The slot's on-disk form. */
    byte[] encode(int slot) {
        ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES).putLong(numbers[slot]);
        for (int column = 0; column < COLUMNS; column++) {
            bytes.putFloat(values[slot * COLUMNS + column]);
        }
        return bytes.putInt(sum(bytes.array())).array();
    }

    /** Loads a slot from the file; leaves it empty if it is torn. */
    void decode(int slot, ByteBuffer file) {
        byte[] bytes = new byte[SLOT_BYTES];
        file.get(bytes);
        ByteBuffer read = ByteBuffer.wrap(bytes);
        long number = read.getLong();
        if (number >= 0 && slot(number) == slot && read.getInt(SLOT_BYTES - Integer.BYTES) == sum(bytes)) {
            numbers[slot] = number;
            for (int column = 0; column < COLUMNS; column++) {
                values[slot * COLUMNS + column] = read.getFloat();
            }
        }
    }

    private static int sum(byte[] slot) {
        CRC32 sum = new CRC32();
        sum.update(slot, 0, SLOT_BYTES - Integer.BYTES);
        return (int) sum.getValue();
    }

    /** @param from each column's previous index, or a negative number */
    void arrange(int[] from) {
        for (int slot = 0; slot < numbers.length; slot++) {
            float[] before = Arrays.copyOfRange(values, slot * COLUMNS, (slot + 1) * COLUMNS);
            for (int column = 0; column < COLUMNS; column++) {
                values[slot * COLUMNS + column] = from[column] < 0 ? Float.NaN : before[from[column]];
            }
        }
    }
}

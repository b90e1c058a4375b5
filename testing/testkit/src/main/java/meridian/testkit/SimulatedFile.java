package meridian.testkit;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.base.Bytes;

/** A simulated file: its visible bytes, and those that would survive a power loss. */
final class SimulatedFile implements SimulatedNames.Node {
    private static final int SECTOR = 512;

    private final List<Overwritten> uncertain = new ArrayList<>();
    private Content seen = new Content();
    private Content certain = seen;
    private int certainLength;
    private boolean spoilt;
    private int writes;

    int length() {
        return seen.length;
    }

    int writes() {
        return writes;
    }

    byte[] read(long offset, int length) {
        int from = (int) Math.min(offset, seen.length);
        int to = (int) Math.min(offset + length, seen.length);
        return Arrays.copyOfRange(seen.bytes, from, to);
    }

    void write(byte[] bytes, int length) {
        seen.add(bytes, length);
        writes++;
    }

    /** Overwritten bytes, which a crash may bring back. */
    private record Overwritten(Content content, int offset, Bytes before) {
        /** From some offset on, the new bytes did not reach the disk. */
        void restore(byte[] bytes, SeededRandomness randomness) {
            int from = (int) randomness.between(0, before.length());
            int length = Math.min(before.length() - from, bytes.length - offset - from);
            if (length > 0) {
                System.arraycopy(before.array(), from, bytes, offset + from, length);
            }
        }
    }

    void overwrite(int offset, byte[] bytes, int length) {
        uncertain.add(
                new Overwritten(seen, offset, Bytes.wrap(Arrays.copyOfRange(seen.bytes, offset, offset + length))));
        System.arraycopy(bytes, 0, seen.bytes, offset, length);
        writes++;
    }

    /** Empties the file; until it is forced, the old content may come back. */
    void empty() {
        seen = new Content();
    }

    void force() {
        if (!spoilt) {
            certain = seen;
            certainLength = seen.length;
            uncertain.clear();
        }
    }

    /** A failed fsync: the system now treats its pages as clean, although they were not written. */
    void corrupt() {
        spoilt = true;
    }

    /** The state after a crash. */
    SimulatedFile afterCrash(SeededRandomness randomness) {
        boolean old = certain != seen && randomness.chance(0.5);
        byte[] bytes = old ? Arrays.copyOf(certain.bytes, certainLength) : torn(randomness);
        for (Overwritten each : uncertain.reversed()) {
            if (each.content == (old ? certain : seen)) {
                each.restore(bytes, randomness);
            }
        }
        SimulatedFile left = new SimulatedFile();
        left.write(bytes, bytes.length);
        left.force();
        return left;
    }

    private byte[] torn(SeededRandomness randomness) {
        int sure = certain == seen ? certainLength : 0;
        int length = spoilt ? sure : (int) randomness.between(sure, seen.length);
        byte[] bytes = Arrays.copyOf(seen.bytes, length);
        int hole = (int) randomness.between(sure, length);
        if (randomness.chance(0.3)) {
            Arrays.fill(bytes, hole, Math.min(length, hole + SECTOR), (byte) 0);
        }
        return bytes;
    }

    private static final class Content {
        private byte[] bytes = new byte[64];
        private int length;

        void add(byte[] more, int count) {
            if (bytes.length - length < count) {
                bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + count));
            }
            System.arraycopy(more, 0, bytes, length, count);
            length += count;
        }
    }
}

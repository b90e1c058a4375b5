package meridian.time.ptp;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/**
 * A clock's announced quality.
 *
 * @param rank its clock class: 6 follows a primary reference, 248 is the default, 255 is receiver-only
 * @param accuracy the clock accuracy code
 * @param variance its logarithmic variance
 */
public record ClockQuality(int rank, int accuracy, int variance) {
    static final int RANK_OF_NOTHING_IN_PARTICULAR = 248;
    static final int RANK_OF_RECEIVERS = 255;

    private static final int ACCURACY_UNKNOWN = 0xfe;
    private static final int ACCURACY_BEYOND_ALL = 0x31;
    private static final int VARIANCE_UNKNOWN = 0xffff;

    /** The meanings of the codes from this one on, in nanoseconds. */
    private static final int ACCURACY_FIRST = 0x20;

    private static final long[] ACCURACIES = {
        25,
        100,
        250,
        1_000,
        2_500,
        10_000,
        25_000,
        100_000,
        250_000,
        1_000_000,
        2_500_000,
        10_000_000,
        25_000_000,
        100_000_000,
        250_000_000,
        1_000_000_000,
        10_000_000_000L
    };

    /** Of a receiver-only clock. */
    static final ClockQuality RECEIVER = new ClockQuality(RANK_OF_RECEIVERS, ACCURACY_UNKNOWN, VARIANCE_UNKNOWN);

    /**
     * The quality for an error bound, with hysteresis: it improves only by a clear margin, or two clocks near the
     * boundary between two codes would alternate as master.
     */
    static ClockQuality within(Duration bound, ClockQuality before) {
        int code = code(bound.toNanos());
        boolean isHardlyBetter = code < before.accuracy && code(2 * bound.toNanos()) >= before.accuracy;
        boolean isKept = isHardlyBetter && before.bound().isPresent();
        return new ClockQuality(RANK_OF_NOTHING_IN_PARTICULAR, isKept ? before.accuracy : code, VARIANCE_UNKNOWN);
    }

    private static int code(long nanos) {
        for (int i = 0; i < ACCURACIES.length; i++) {
            if (nanos <= ACCURACIES[i]) {
                return ACCURACY_FIRST + i;
            }
        }
        return ACCURACY_BEYOND_ALL;
    }

    static ClockQuality read(ByteBuffer packet) {
        return new ClockQuality(
                Byte.toUnsignedInt(packet.get()),
                Byte.toUnsignedInt(packet.get()),
                Short.toUnsignedInt(packet.getShort()));
    }

    void write(ByteBuffer packet) {
        packet.put((byte) rank).put((byte) accuracy).putShort((short) variance);
    }

    /** Its error bound, if announced. */
    public Optional<Duration> bound() {
        if (accuracy < ACCURACY_FIRST) {
            // Codes of the 2019 edition for parts of a nanosecond.
            return accuracy >= 0x17 ? Optional.of(Duration.ofNanos(ACCURACIES[0])) : Optional.empty();
        }
        int index = accuracy - ACCURACY_FIRST;
        return index < ACCURACIES.length ? Optional.of(Duration.ofNanos(ACCURACIES[index])) : Optional.empty();
    }
}

package meridian.time;

import java.time.Duration;

/** NTP's leap indicator. */
public enum Leap {
    NONE(0, "none"),
    SECOND_INSERTED(1, "a second will be inserted"),
    SECOND_DELETED(2, "a second will be deleted"),
    UNSYNCHRONISED(3, "not synchronised");

    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long DAY = Duration.ofDays(1).toNanos();

    private final int bits;
    private final String text;

    Leap(int bits, String text) {
        this.bits = bits;
        this.text = text;
    }

    public static Leap of(int bits) {
        return switch (bits) {
            case 0 -> NONE;
            case 1 -> SECOND_INSERTED;
            case 2 -> SECOND_DELETED;
            default -> UNSYNCHRONISED;
        };
    }

    /**
     * Widens a later interval for an announced leap second. After the end of a day that may have had it, the time may
     * be off by a second until servers confirm it.
     *
     * @param aged the later interval without a leap second
     */
    TimeInterval over(TimeInterval before, TimeInterval aged) {
        // A deleted second is the last one of the day.
        long missing = this == SECOND_DELETED ? SECOND : 0;
        boolean isOver = Math.floorDiv(before.earliest() + missing, DAY) != Math.floorDiv(aged.latest() + missing, DAY);
        if (!isOver || this == NONE || this == UNSYNCHRONISED) {
            return aged;
        }
        return this == SECOND_INSERTED
                ? new TimeInterval(aged.tick(), aged.earliest() - SECOND, aged.latest())
                : new TimeInterval(aged.tick(), aged.earliest(), aged.latest() + SECOND);
    }

    /** The two bits of a packet. */
    public int bits() {
        return bits;
    }

    public String text() {
        return text;
    }
}

package meridian.time.ptp;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/**
 * PTP Announce message: a master and its quality.
 *
 * @param utcOffset TAI minus UTC in seconds, if the header marks it valid
 * @param steps steps removed from the grandmaster
 */
public record Announce(
        Header header,
        int utcOffset,
        int priority1,
        ClockQuality quality,
        int priority2,
        long grandmaster,
        int steps,
        int timeSource)
        implements Message {
    static final int BYTES = 30;

    /** The maximum steps removed, which stops looping messages. */
    static final int STEPS_MAX = 254;

    static Announce read(Header header, ByteBuffer packet) {
        Times.read(packet);
        int utcOffset = packet.getShort();
        packet.get();
        return new Announce(
                header,
                utcOffset,
                Byte.toUnsignedInt(packet.get()),
                ClockQuality.read(packet),
                Byte.toUnsignedInt(packet.get()),
                packet.getLong(),
                Short.toUnsignedInt(packet.getShort()),
                Byte.toUnsignedInt(packet.get()));
    }

    @Override
    public void writeBody(ByteBuffer packet) {
        Times.write(0, packet);
        packet.putShort((short) utcOffset).put((byte) 0).put((byte) priority1);
        quality.write(packet);
        packet.put((byte) priority2)
                .putLong(grandmaster)
                .putShort((short) steps)
                .put((byte) timeSource);
    }

    Announce with(Header other) {
        return new Announce(other, utcOffset, priority1, quality, priority2, grandmaster, steps, timeSource);
    }

    public PortIdentity sender() {
        return header.source();
    }

    /**
     * The offset of its timescale from UTC; zero for a clock on UTC.
     *
     * @param usual the TAI-UTC offset in seconds if the clock does not know it
     */
    Duration aheadOfUtc(int usual) {
        if (!header.has(Header.ATOMIC_TIME)) {
            return Duration.ZERO;
        }
        return Duration.ofSeconds(header.has(Header.UTC_OFFSET_VALID) ? utcOffset : usual);
    }

    public Optional<Duration> bound() {
        return quality.bound();
    }

    public boolean leapsForward() {
        return header.has(Header.LEAP_61);
    }

    public boolean leapsBack() {
        return header.has(Header.LEAP_59);
    }

    public String grandmasterText() {
        return PortIdentity.clockText(grandmaster);
    }

    /**
     * The best master clock comparison (IEEE 1588-2019, 9.3.4). Of two paths to one grandmaster the shorter wins; of
     * two grandmasters, priority and quality decide. There is only one port, so the standard's two-port cases do not
     * arise.
     */
    boolean isBetterThan(Announce other) {
        int order = grandmaster == other.grandmaster ? byWay(other) : byGrandmaster(other);
        return order < 0;
    }

    private int byWay(Announce other) {
        int order = Integer.compare(steps, other.steps);
        return order == 0 ? sender().compareTo(other.sender()) : order;
    }

    private int byGrandmaster(Announce other) {
        int[] local = preference();
        int[] remote = other.preference();
        for (int i = 0; i < local.length; i++) {
            if (local[i] != remote[i]) {
                return Integer.compare(local[i], remote[i]);
            }
        }
        return Long.compareUnsigned(grandmaster, other.grandmaster);
    }

    private int[] preference() {
        return new int[] {priority1, quality.rank(), quality.accuracy(), quality.variance(), priority2};
    }
}

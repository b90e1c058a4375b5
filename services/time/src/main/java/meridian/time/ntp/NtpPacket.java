package meridian.time.ntp;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import meridian.time.Leap;

/**
 * The NTP header (RFC 5905, 7.3). Timestamps and intervals are in wire format; anything after the header is not read.
 */
public record NtpPacket(
        Leap leap,
        int version,
        int mode,
        int stratum,
        int poll,
        int precision,
        int rootDelay,
        int rootDispersion,
        int reference,
        long referenceTime,
        long origin,
        long receive,
        long transmit) {
    public static final int BYTES = 48;
    static final int MODE_CLIENT = 3;
    public static final int MODE_SERVER = 4;
    public static final int VERSION = 4;
    public static final int STRATUM_MAX = 15;

    /** Reads a complete header from the buffer's position. */
    public static NtpPacket read(ByteBuffer packet) {
        int first = packet.get() & 0xff;
        return new NtpPacket(
                Leap.of(first >>> 6),
                (first >>> 3) & 0x7,
                first & 0x7,
                packet.get() & 0xff,
                packet.get(),
                packet.get(),
                packet.getInt(),
                packet.getInt(),
                packet.getInt(),
                packet.getLong(),
                packet.getLong(),
                packet.getLong(),
                packet.getLong());
    }

    void write(ByteBuffer packet) {
        packet.put((byte) ((leap.bits() << 6) | (version << 3) | mode))
                .put((byte) stratum)
                .put((byte) poll)
                .put((byte) precision)
                .putInt(rootDelay)
                .putInt(rootDispersion)
                .putInt(reference)
                .putLong(referenceTime)
                .putLong(origin)
                .putLong(receive)
                .putLong(transmit);
    }

    public byte[] bytes() {
        byte[] bytes = new byte[BYTES];
        write(ByteBuffer.wrap(bytes));
        return bytes;
    }

    /** A reference id or kiss code as text. */
    public static String letters(int reference) {
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(reference).array();
        return new String(bytes, StandardCharsets.ISO_8859_1).replaceAll("[^A-Z0-9]", "");
    }
}

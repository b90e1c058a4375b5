package meridian.time;

import java.nio.ByteBuffer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.time.ntp.NtpPacket;

/**
 * The four timestamps of an NTP exchange: request sent and response received, on our monotonic clock; request received
 * and response sent, on the server's clock, in Unix nanoseconds.
 *
 * @param readingError how much later the request may have left, or earlier the response arrived
 */
public record Exchange(long requested, long received, long sent, long observed, long readingError, Upstream upstream) {

    /** A copy with the precise transmit timestamp. */
    public Exchange sentAt(long time) {
        return new Exchange(requested, received, time, observed, readingError, upstream);
    }

    /** Whether the server's processing time fits in our round trip, within the clocks' precision. */
    public boolean isPossible() {
        long elapsed = observed - requested;
        return elapsed >= 0
                && sent - received <= elapsed + TimeInterval.drift(elapsed) + 2 * (readingError + upstream.reading());
    }

    /** The round-trip delay. Coarse clocks can make a very short one look negative. */
    public long delay() {
        return Math.max(0, observed - requested - (sent - received));
    }

    /**
     * The interval of the true time when the response arrived. The server's clock was at least {@code sent} by then,
     * since the response had left; and at most {@code received} when we sent, since the request had not arrived. The
     * server's own error is added.
     */
    public TimeInterval span() {
        long elapsed = observed - requested;
        long earliest = sent;
        long latest = received + elapsed + TimeInterval.drift(elapsed);
        long middle = earliest + (latest - earliest) / 2;
        return new TimeInterval(observed, Math.min(earliest, middle), Math.max(latest, middle))
                .widened(upstream.distance() + readingError);
    }

    /**
     * A server's header fields.
     *
     * @param rootDelay the round-trip delay to the reference clock
     * @param rootDispersion its error beyond that delay
     * @param reference NTP's reference id
     */
    public record Upstream(int stratum, Leap leap, long rootDelay, long rootDispersion, int precision, int reference) {
        private static final int PRECISION_LEAST = -30;

        /** The root distance. */
        public long distance() {
            return rootDelay / 2 + rootDispersion + reading();
        }

        /** Its precision: NTP gives a power-of-two exponent, in seconds. */
        private long reading() {
            int exponent = Math.clamp(precision, PRECISION_LEAST, 0);
            return (long) Math.ceil(Math.scalb(1e9, exponent));
        }

        /** The reference id: letters at stratum 1, otherwise the address of its server. */
        public String referenceText() {
            if (stratum == 1) {
                return NtpPacket.letters(reference);
            }
            byte[] address =
                    ByteBuffer.allocate(Integer.BYTES).putInt(reference).array();
            return IntStream.range(0, address.length)
                    .mapToObj(i -> String.valueOf(address[i] & 0xff))
                    .collect(Collectors.joining("."));
        }
    }
}

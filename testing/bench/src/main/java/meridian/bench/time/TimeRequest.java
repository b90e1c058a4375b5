package meridian.bench.time;

import java.nio.ByteBuffer;
import java.util.Optional;

/** An NTP request, and a minimal check of its response. */
final class TimeRequest {
    static final int BYTES = 48;

    private static final byte VERSION_4_OF_A_CLIENT = 0x23;
    private static final int STRATUM = 1;
    private static final int ORIGIN = 24;
    private static final int TRANSMIT = 40;
    private static final int UNSYNCHRONISED = 3;

    private TimeRequest() {}

    /** @param cookie the value that the response must echo */
    static void write(ByteBuffer packet, long cookie) {
        packet.clear().limit(BYTES);
        packet.put(0, VERSION_4_OF_A_CLIENT).putLong(TRANSMIT, cookie);
    }

    static long cookie(ByteBuffer response) {
        return response.getLong(ORIGIN);
    }

    /** Why a response has no valid time, if so. */
    static Optional<String> problem(ByteBuffer response) {
        if (response.limit() < BYTES) {
            return Optional.of("a response of " + response.limit() + " bytes");
        }
        int leap = (response.get(0) & 0xff) >>> 6;
        if (leap == UNSYNCHRONISED || response.get(STRATUM) == 0) {
            return Optional.of("it is unsynchronised, or refuses the request");
        }
        return Optional.empty();
    }
}

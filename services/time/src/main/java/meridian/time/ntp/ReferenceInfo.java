package meridian.time.ntp;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import meridian.base.Hashes;
import meridian.time.Exchange;
import meridian.time.Leap;
import org.jspecify.annotations.Nullable;

/**
 * NTP's reference data for our time.
 *
 * @param rootDelay the round-trip delay to the reference clock, in nanoseconds
 * @param reference the reference id of our server
 */
public record ReferenceInfo(int stratum, Leap leap, long rootDelay, int reference) {

    public static ReferenceInfo below(Exchange response, @Nullable InetAddress server) {
        Exchange.Upstream upstream = response.upstream();
        return new ReferenceInfo(
                upstream.stratum() + 1,
                upstream.leap(),
                upstream.rootDelay() + response.delay(),
                server == null ? 0 : reference(server));
    }

    public ReferenceInfo with(Leap other) {
        return new ReferenceInfo(stratum, other, rootDelay, reference);
    }

    /** An IPv4 address itself, or the start of an IPv6 address's hash (RFC 5905, 7.3). */
    private static int reference(InetAddress server) {
        byte[] bytes = server instanceof Inet4Address
                ? server.getAddress()
                : Hashes.md5().digest(server.getAddress());
        return ByteBuffer.wrap(bytes).getInt();
    }
}

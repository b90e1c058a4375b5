package meridian.time.ptp;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Transport for PTP packets. */
public interface PtpTransport {
    /** The multicast group. */
    InetAddress ALL = group();

    /** Sends an event message, and returns its transmit timestamp. */
    Stamp sendStamped(byte[] packet, InetAddress to);

    void send(byte[] packet, InetAddress to);

    private static InetAddress group() {
        try {
            return InetAddress.getByAddress(new byte[] {(byte) 224, 0, 1, (byte) 129});
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}

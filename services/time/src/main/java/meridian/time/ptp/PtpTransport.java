package meridian.time.ptp;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Whatever carries packets to the other clocks. */
public interface PtpTransport {
    /** Stands for all clocks on the network. */
    InetAddress ALL = group();

    /** Sends a message whose leaving matters, and says when it left. */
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

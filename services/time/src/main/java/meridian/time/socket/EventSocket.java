package meridian.time.socket;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import meridian.time.ptp.Stamp;

/** Socket for timestamped PTP event messages. */
public interface EventSocket extends Closeable {
    /** Sends a packet, and returns its transmit time or a slightly earlier one. */
    Stamp send(byte[] packet, InetAddress to) throws IOException;

    /** Waits for a packet, without taking it. */
    void await(Duration timeout) throws IOException;

    /** Returns the next packet, valid until the next call, and its receive time or a slightly later one. */
    Optional<Arrival> receive() throws IOException;

    record Arrival(ByteBuffer packet, InetAddress from, Stamp stamp) {}
}

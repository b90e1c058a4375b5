package meridian.time.socket;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import meridian.time.ntp.NtpRequest;

/**
 * A socket for one request to one server, on a random port. It accepts only that server's packets. It must never
 * confuse transmit and receive timestamps.
 */
public interface TimeSocket extends Closeable {
    /** Longer packets are truncated. */
    int PACKET_MAX = 1500;

    void send(byte[] packet) throws IOException;

    /** Returns the next packet, valid until the next call; empty on timeout. */
    Optional<Arrival> receive(Duration timeout) throws IOException;

    /** @param stamps when the request left and this packet arrived */
    record Arrival(ByteBuffer packet, NtpRequest.Stamps stamps) {}
}

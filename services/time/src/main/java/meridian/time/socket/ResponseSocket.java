package meridian.time.socket;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** NTP server socket. For one thread, though any may close it. */
public interface ResponseSocket extends Closeable {
    /** Reads the next request into the buffer, truncating it, and returns its sender; nothing on timeout. */
    @Nullable
    InetAddress receive(ByteBuffer packet) throws IOException;

    /** Returns the last request's receive time on the monotonic clock, or a slightly later one. */
    long came();

    /** Responds to the last request. */
    void send(ByteBuffer packet) throws IOException;

    /**
     * Responds to the last request, and returns the monotonic transmit time or a slightly earlier one; empty if
     * unknown.
     */
    OptionalLong sendStamped(ByteBuffer packet) throws IOException;
}

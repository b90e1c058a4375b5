package meridian.server;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A memory limit for the buffers of all connections of a port. At the limit it closes those that have held theirs the
 * longest, so clients that send or read slowly cannot displace the others.
 */
public final class ConnectionBuffers {
    private final long bytesMax;
    private final LinkedHashMap<Channel, Long> held = new LinkedHashMap<>();
    private long bytes;

    public ConnectionBuffers(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Sets the total that the channel holds. */
    public void hold(Channel channel, long amount) {
        List<Channel> evicted = new ArrayList<>();
        synchronized (this) {
            bytes += amount
                    - Objects.requireNonNullElse(amount == 0 ? held.remove(channel) : held.put(channel, amount), 0L);
            while (bytes > bytesMax && held.size() > 1) {
                Map.Entry<Channel, Long> oldest = held.pollFirstEntry();
                bytes -= oldest.getValue();
                evicted.add(oldest.getKey());
            }
        }
        evicted.forEach(Channel::close);
    }
}

package meridian.cache;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * Output buffer limit for clients that do not read their replies. Replies use the node's shared direct memory, so there
 * is one limit for all: the client that has lagged longest is disconnected. Thread-safe.
 */
final class SlowReaders {
    private static final long UNREAD_MAX = 48 << 20;

    private final SequencedMap<Channel, Long> unread = new LinkedHashMap<>();
    private long total;

    /** Records output that the client has not read. A single reply may exceed the limit. */
    void fellBehind(Channel channel, int sent) {
        record(channel, sent).forEach(Channel::close);
    }

    /** Returns the clients to disconnect. */
    private synchronized List<Channel> record(Channel channel, int sent) {
        List<Channel> evicted = new ArrayList<>();
        long bytes = channel.bytesBeforeWritable();
        total += bytes - Objects.requireNonNullElse(unread.put(channel, bytes), 0L);
        while (total > Math.max(UNREAD_MAX, 2L * sent)) {
            Channel slowest = unread.firstEntry().getKey();
            forget(slowest);
            evicted.add(slowest);
        }
        return evicted;
    }

    /** The client has caught up or disconnected. */
    synchronized void forget(Channel channel) {
        total -= Objects.requireNonNullElse(unread.remove(channel), 0L);
    }
}

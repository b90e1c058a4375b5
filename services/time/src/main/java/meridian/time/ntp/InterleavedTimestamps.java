package meridian.time.ntp;

import java.util.Map;
import java.util.OptionalLong;
import meridian.base.LruMap;

/** Transmit timestamps of recent responses, for interleaved mode. All times are in NTP format. */
final class InterleavedTimestamps {
    /** Beyond this the oldest is evicted, and its client gets a basic-mode response. */
    static final int RESPONSES_MAX = 4_096;

    private final Map<Long, Long> left = new LruMap<>(RESPONSES_MAX);

    /** @param mark the request's receive timestamp */
    void keep(long mark, long time) {
        left.put(mark, time);
    }

    /** Removes it, since it is requested only once. */
    OptionalLong take(long mark) {
        Long time = left.remove(mark);
        return time == null ? OptionalLong.empty() : OptionalLong.of(time);
    }
}

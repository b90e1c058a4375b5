package meridian.client;

import io.etcd.jetcd.api.RangeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of a range read.
 *
 * @param entries in key order
 * @param more whether the limit truncated the result
 * @param revision the store's revision at the read: a watch from the next one misses nothing
 * @param age its maximum staleness, if it was read with {@link ReadOptions#maxAge(Duration)}
 */
public record Listing(List<KeyValue> entries, boolean more, long revision, Optional<Duration> age) {
    public Listing {
        entries = List.copyOf(entries);
    }

    public static Listing of(RangeResponse response, long revision) {
        return new Listing(
                response.getKvsList().stream().map(KeyValue::of).toList(),
                response.getMore(),
                revision,
                Optional.empty());
    }

    Listing aged(Optional<Duration> known) {
        return new Listing(entries, more, revision, known);
    }
}

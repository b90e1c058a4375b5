package meridian.store.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.store.apply.State;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;
import meridian.store.rocks.Version;

/** Finds where to split a shard, from a sample of its versions that is weighted by their size. */
public final class MedianKey {
    public static final int KEY_BYTES_MAX = 512;

    private static final int SAMPLES_MAX = 2048;

    /** Each side gets at least this fraction. Splitting around one key with a long history would only make tiny shards. */
    private static final int SMALLEST_SIDE = 10;

    /** It has one key for each stride of bytes. The stride doubles whenever there are too many. */
    private List<Bytes> sample = new ArrayList<>();

    private long stride = 15;
    private long bytes;

    private MedianKey() {}

    /** Returns the shortest key that divides a shard's bytes about in half. It reads all keys, but no value. */
    static Optional<Bytes> of(Stored stored) {
        MedianKey median = new MedianKey();
        try (Scan latest = stored.sweep(ColumnFamily.LATEST);
                Scan history = stored.sweep(ColumnFamily.HISTORY)) {
            for (; latest.isValid(); latest.next()) {
                median.add(Rows.latest(Bytes.wrap(latest.key()), latest.value()));
            }
            for (; history.isValid(); history.next()) {
                byte[] key = history.key();
                median.add(Rows.history(Rows.historyUserKey(key), Rows.historyRevision(key), history.value())
                        .version());
            }
        }
        return of(median.sample);
    }

    /** Returns the shortest key that divides these keys about in half. */
    public static Optional<Bytes> of(List<Bytes> sample) {
        List<Bytes> keys = sample.stream().sorted().toList();
        int margin = 1 + keys.size() / SMALLEST_SIDE;
        return IntStream.rangeClosed(margin, keys.size() - margin)
                .boxed()
                .filter(i -> !keys.get(i - 1).equals(keys.get(i)))
                .min(Comparator.comparingInt(i -> Math.abs(2 * i - keys.size())))
                .map(i -> prefix(
                        keys.get(i),
                        Arrays.mismatch(keys.get(i - 1).array(), keys.get(i).array()) + 1));
    }

    private void add(Version version) {
        bytes += State.sizeOf(version);
        while (bytes >= stride) {
            bytes -= stride;
            sample.add(prefix(version.keyValue().key(), KEY_BYTES_MAX));
            if (sample.size() == SAMPLES_MAX) {
                sample = sample.stream()
                        .sorted()
                        .gather(Gatherers.windowFixed(2))
                        .map(List::getFirst)
                        .collect(Collectors.toCollection(ArrayList::new));
                // The stride stays odd, so that it does not keep hitting the same key of a repeated pattern.
                stride = 2 * stride + 1;
            }
        }
    }

    public static Bytes prefix(Bytes key, int length) {
        return Bytes.wrap(Arrays.copyOf(key.array(), Math.min(length, key.length())));
    }
}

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
import meridian.base.KeyRange;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Rows;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;

/** Finds where to split a shard, from a sample of its versions that is weighted by their size. */
final class MedianKey {
    private static final int SAMPLES_MAX = 2048;
    private static final int KEY_BYTES_MAX = 512;

    /** Each side gets at least this fraction. Splitting around one key with a long history would only make tiny shards. */
    private static final int SMALLEST_SIDE = 10;

    private MedianKey() {}

    /** The shortest key that divides the shard about in half. Reads all of it. */
    static Optional<Bytes> of(Stored stored, KeyRange range) {
        List<Bytes> keys = sample(stored, range).stream().sorted().toList();
        int margin = 1 + keys.size() / SMALLEST_SIDE;
        return IntStream.rangeClosed(margin, keys.size() - margin)
                .boxed()
                .filter(i -> !keys.get(i - 1).equals(keys.get(i)))
                .min(Comparator.comparingInt(i -> Math.abs(2 * i - keys.size())))
                .map(i -> prefix(
                        keys.get(i),
                        Arrays.mismatch(keys.get(i - 1).array(), keys.get(i).array()) + 1));
    }

    /** One key for each stride of bytes. The stride doubles whenever there are too many. */
    private static List<Bytes> sample(Stored stored, KeyRange range) {
        List<Bytes> keys = new ArrayList<>();
        long stride = 15;
        long bytes = 0;
        try (Scan scan = stored.sweep(ColumnFamily.CHANGES)) {
            for (; scan.isValid(); scan.next()) {
                Rows.Change change = Rows.change(scan.key(), scan.value());
                bytes += range.contains(change.keyValue().key()) ? ShardSweep.sizeOf(change) : 0;
                while (bytes >= stride) {
                    bytes -= stride;
                    keys.add(prefix(change.keyValue().key(), KEY_BYTES_MAX));
                    if (keys.size() == SAMPLES_MAX) {
                        keys = keys.stream()
                                .sorted()
                                .gather(Gatherers.windowFixed(2))
                                .map(List::getFirst)
                                .collect(Collectors.toCollection(ArrayList::new));
                        // Odd, so that it does not keep hitting the same key of a repeated pattern.
                        stride = 2 * stride + 1;
                    }
                }
            }
        }
        return keys;
    }

    private static Bytes prefix(Bytes key, int length) {
        return Bytes.wrap(Arrays.copyOf(key.array(), Math.min(length, key.length())));
    }
}

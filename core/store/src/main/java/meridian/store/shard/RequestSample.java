package meridian.store.shard;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.RangeQuery;
import meridian.store.log.Footprint;
import meridian.store.log.Part;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCommand;
import meridian.store.state.MedianKey;
import meridian.store.watch.KeyRanges;

/** The keys of a sample of a replica's recent requests, which show where a split would divide its load. */
final class RequestSample {
    /** One request in so many is sampled. The number is prime, so that it does not follow a client's pattern. */
    private static final int STRIDE = 31;

    private static final int SAMPLES = 128;

    /** Each side must get at least this fraction of the requests. */
    private static final int SMALLEST_SIDE = 4;

    private final AtomicLong requests = new AtomicLong();
    private final Deque<KeyRange> recent = new ArrayDeque<>();

    /** @param keys returns the ranges of the request in key order; it is only called for those that are sampled */
    void add(Supplier<List<KeyRange>> keys) {
        if (requests.incrementAndGet() % STRIDE == 0) {
            List<KeyRange> ranges = keys.get();
            if (!ranges.isEmpty()) {
                keep(new KeyRange(
                        MedianKey.prefix(ranges.getFirst().start(), MedianKey.KEY_BYTES_MAX),
                        MedianKey.prefix(ranges.getLast().end(), MedianKey.KEY_BYTES_MAX)));
            }
        }
    }

    private synchronized void keep(KeyRange range) {
        recent.addLast(range);
        if (recent.size() > SAMPLES) {
            recent.removeFirst();
        }
    }

    /**
     * Returns the median of the older requests, if it also divides the newer ones. It does not if the keys ascend, if one key gets most
     * requests, or if most requests would need both sides.
     */
    synchronized Optional<Bytes> median() {
        if (recent.size() < SAMPLES) {
            return Optional.empty();
        }
        List<KeyRange> newer = recent.stream().skip(SAMPLES / 2).toList();
        return MedianKey.of(
                        recent.stream().limit(SAMPLES / 2).map(KeyRange::start).toList())
                .filter(key -> isEnough(newer, range -> range.start().compareTo(key) >= 0)
                        && isEnough(
                                newer, range -> range.hasEnd() && range.end().compareTo(key) <= 0));
    }

    /** Returns whether more than half of the requests would need both sides of a split at this key. */
    synchronized boolean mostlySpan(Bytes key) {
        return 2
                        * recent.stream()
                                .filter(range ->
                                        range.contains(key) && !range.start().equals(key))
                                .count()
                > recent.size();
    }

    private static boolean isEnough(List<KeyRange> ranges, Predicate<KeyRange> isOnSide) {
        return ranges.stream().filter(isOnSide).count() >= ranges.size() / SMALLEST_SIDE;
    }

    /** Returns the keys of a transaction, or none for any other command. */
    static List<KeyRange> keysOf(StoreCommand command) {
        return switch (command) {
            case StoreCommand.OnBehalf(Caller _, StoreCommand inner) -> keysOf(inner);
            case StoreCommand.Shard(ShardCommand.Execute execute) -> keysOf(execute.part());
            case StoreCommand.Shard(ShardCommand.Prepare prepare) -> keysOf(prepare.part());
            case StoreCommand.Shard(ShardCommand.Decide decide) -> keysOf(decide.part());
            default -> List.of();
        };
    }

    static List<KeyRange> keysOf(Query<?> query) {
        return switch (query) {
            case Query.Range(RangeQuery read) -> List.of(read.range());
            case Query.First first -> List.of(KeyRange.single(first.range().start()));
            case Query.Evaluate(Part part) -> keysOf(part);
            default -> List.of();
        };
    }

    private static List<KeyRange> keysOf(Part part) {
        Footprint keys = part.footprint();
        KeyRanges all = new KeyRanges();
        keys.reads().toList().forEach(all::add);
        keys.writes().toList().forEach(all::add);
        return all.toList();
    }
}

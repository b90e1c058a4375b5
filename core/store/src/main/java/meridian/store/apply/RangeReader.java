package meridian.store.apply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import meridian.base.Bytes;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Result;
import meridian.store.rocks.KeyCursor;
import meridian.store.rocks.MemoryBudget;
import meridian.store.rocks.Values;
import meridian.store.rocks.Version;

/** Evaluates one range query from a cursor over its keys. */
public final class RangeReader {
    /** Memory limit of one response; several are built concurrently. */
    public static final long RESPONSE_BYTES_MAX = MemoryBudget.RESULT_BYTES_MAX;

    /** The size of a page that is shorter than its limit, because the whole would exceed {@link #RESPONSE_BYTES_MAX}. */
    private static final long SHORT_PAGE_BYTES = 16 << 20;
    /** Per-key overhead besides key and value bytes, here and in the resulting message. */
    private static final long KEY_OVERHEAD_BYTES = 200;

    private final RangeQuery query;
    private final Values values;
    private final boolean sorts;
    private final long keep;
    private final long bytesMax;
    private final Memory memory;
    private long bytes;

    /** Waits until results may take this much memory, as {@link MemoryBudget.Reservation#forResults} does. */
    @FunctionalInterface
    public interface Memory {
        /** For results that are small, or are in memory already. */
        Memory UNCOUNTED = (_, _) -> {};

        void reserve(long bytes, long bytesMax);
    }

    private RangeReader(RangeQuery query, Values values, long bytesMax, Memory memory) {
        this.memory = memory;
        this.query = query;
        this.values = values;
        this.bytesMax = bytesMax;
        this.sorts = !query.isInKeyOrder();
        this.keep = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
    }

    /** Reads to the cursor's end; the caller closes it. Empty if the keys and values exceed {@code bytesMax}. */
    static Optional<Result.Read> read(KeyCursor cursor, RangeQuery query, Values values, long bytesMax, Memory memory) {
        RangeReader reader = new RangeReader(query, values, bytesMax, memory);
        if (query.countOnly()) {
            return Optional.of(new Result.Read(List.of(), count(cursor), false));
        }
        return reader.sorts ? reader.readSorted(cursor) : reader.readInOrder(cursor, false);
    }

    /**
     * As {@link #read}, but a page in key order that is too large is shortened and has {@code more} set. Kubernetes
     * requests 10,000 objects at once, and never retries with fewer.
     */
    public static Optional<Result.Read> readPage(KeyCursor cursor, RangeQuery query, Values values, Memory memory) {
        RangeReader reader = new RangeReader(query, values, RESPONSE_BYTES_MAX, memory);
        return query.limit() > 0 && !query.countOnly() && !reader.sorts
                ? reader.readInOrder(cursor, true)
                : read(cursor, query, values, RESPONSE_BYTES_MAX, memory);
    }

    /** As {@link #read}, for sorted keys in memory. */
    public static Result.Read of(List<KeyValue> keys, RangeQuery query) {
        KeyCursor cursor = new KeyCursor() {
            private int place = -1;

            @Override
            public boolean next() {
                return ++place < keys.size();
            }

            @Override
            public Bytes key() {
                return keys.get(place).key();
            }

            @Override
            public Version version() {
                return Version.whole(keys.get(place), 0);
            }

            @Override
            public void close() {}
        };
        return read(cursor, query, Version::keyValue, Long.MAX_VALUE, Memory.UNCOUNTED)
                .orElseThrow();
    }

    /** As {@link #read} for a range of one key. */
    public static Result.Read single(Optional<Version> found, RangeQuery query, Values values) {
        RangeReader reader = new RangeReader(query, values, Long.MAX_VALUE, Memory.UNCOUNTED);
        List<KeyValue> keyValues = found.filter(version -> !query.countOnly() && reader.isWanted(version))
                .map(version -> List.of(reader.shape(version)))
                .orElse(List.of());
        return new Result.Read(keyValues, found.isPresent() ? 1 : 0, false);
    }

    public static long count(KeyCursor cursor) {
        long count = 0;
        while (cursor.next()) {
            count++;
        }
        return count;
    }

    private Optional<Result.Read> readInOrder(KeyCursor cursor, boolean mayShorten) {
        List<Version> found = new ArrayList<>();
        long keyBytes = 0;
        int shortPage = 1;
        boolean more = false;
        long count = 0;
        while (!more && cursor.next()) {
            count++;
            Version version = cursor.version();
            if (!isWanted(version)) {
                continue;
            }
            more = found.size() == keep;
            if (!more) {
                found.add(version);
                keyBytes += size(version.keyValue().key(), 0);
                memory.reserve(keyBytes, bytesMax);
                bytes += sizeInResponse(version);
                shortPage = bytes <= SHORT_PAGE_BYTES ? found.size() : shortPage;
            }
            if (bytes > bytesMax) {
                if (!mayShorten) {
                    return Optional.empty();
                }
                found = found.subList(0, shortPage);
                more = true;
            }
        }
        // The values are read only now, when their size is known.
        long total = found.stream().mapToLong(this::sizeInResponse).sum();
        memory.reserve(total, total);
        return Optional.of(new Result.Read(found.stream().map(this::shape).toList(), count + count(cursor), more));
    }

    /** Top-N selection: keeps no more than the limit in memory. */
    private Optional<Result.Read> readSorted(KeyCursor cursor) {
        Comparator<Version> order = order();
        PriorityQueue<Version> worstFirst = new PriorityQueue<>(order.reversed());
        long count = 0;
        long wanted = 0;
        while (cursor.next()) {
            count++;
            Version version = comparable(cursor.version());
            if (isWanted(version)) {
                wanted++;
                worstFirst.add(version);
                bytes += sizeInResponse(version);
                memory.reserve(bytes, bytesMax);
            }
            if (worstFirst.size() > keep) {
                bytes -= sizeInResponse(worstFirst.remove());
            }
            if (bytes > bytesMax) {
                return Optional.empty();
            }
        }
        List<KeyValue> sorted =
                worstFirst.stream().sorted(order).map(this::shape).toList();
        return Optional.of(new Result.Read(sorted, count, wanted > sorted.size()));
    }

    private Version comparable(Version version) {
        return query.sortTarget() == RangeQuery.SortTarget.VALUE
                ? new Version(values.whole(version), version.sequence(), version.valueLength())
                : version;
    }

    private boolean isWanted(Version version) {
        return isWithin(
                        version.revision(),
                        query.bounds().minMod(),
                        query.bounds().maxMod())
                && isWithin(
                        version.keyValue().createRevision(),
                        query.bounds().minCreate(),
                        query.bounds().maxCreate());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private KeyValue shape(Version version) {
        return query.keysOnly() ? withoutValue(version.keyValue()) : values.whole(version);
    }

    private static KeyValue withoutValue(KeyValue keyValue) {
        return new KeyValue(
                keyValue.key(),
                Bytes.EMPTY,
                keyValue.createRevision(),
                keyValue.modRevision(),
                keyValue.version(),
                keyValue.lease());
    }

    public static long size(Result.Read read) {
        return read.keyValues().stream()
                .mapToLong(found -> size(found.key(), found.value().length()))
                .sum();
    }

    static long size(Version version) {
        return KEY_OVERHEAD_BYTES + version.bytes();
    }

    private static long size(Bytes key, int valueLength) {
        return KEY_OVERHEAD_BYTES + key.length() + valueLength;
    }

    /** The version's size in the response. When sorting by value, values are in memory even if not requested. */
    private long sizeInResponse(Version version) {
        boolean needsValue = !query.keysOnly() || query.sortTarget() == RangeQuery.SortTarget.VALUE;
        return size(version.keyValue().key(), needsValue ? version.valueLength() : 0);
    }

    /** Equal ones stay in the order of their keys. */
    private Comparator<Version> order() {
        Comparator<KeyValue> target = switch (query.sortTarget()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
        Comparator<KeyValue> directed =
                query.sortOrder() == RangeQuery.SortOrder.DESCENDING ? target.reversed() : target;
        return Comparator.comparing(Version::keyValue, directed.thenComparing(KeyValue::key));
    }
}

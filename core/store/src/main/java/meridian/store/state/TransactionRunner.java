package meridian.store.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.rocks.KeyCursor;
import meridian.store.rocks.Version;

/**
 * Executes one transaction on an overlay. As in etcd, all comparisons, including nested ones, and all refusal
 * conditions are evaluated before the first step, so that a transaction is atomic.
 */
final class TransactionRunner {
    private static final long DELETED_KEY_OVERHEAD_BYTES = 400;
    private static final KeyValue ABSENT = new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0, 0);

    private final WriteOverlay overlay;
    private final long startRevision;

    /** Lengths of the values that the steps checked so far will have written when later steps read them. */
    private final Map<Bytes, Long> written = new HashMap<>();

    TransactionRunner(WriteOverlay overlay) {
        this.overlay = overlay;
        this.startRevision = overlay.counters().revision();
    }

    /** The branches that comparisons chose. */
    private record Path(boolean succeeded, List<Operation> steps, List<Path> nested) {}

    Reply<Store.TransactionResult> run(Transaction transaction, long term) {
        Path path = choose(transaction);
        Optional<StoreError> refusal = refusal(path);
        overlay.responses().settle(refusal.isEmpty());
        overlay.deletions().settle(refusal.isEmpty());
        if (refusal.isPresent()) {
            return new Reply.Refused<>(refusal.get());
        }
        Store.TransactionResult result = new Store.TransactionResult(path.succeeded, perform(path));
        return new Reply.Done<>(result, new Reply.Header(overlay.counters().revision(), term));
    }

    private Path choose(Transaction transaction) {
        boolean succeeded = holds(transaction.comparisons());
        List<Operation> steps = succeeded ? transaction.then() : transaction.otherwise();
        List<Path> nested = new ArrayList<>(0);
        for (Operation step : steps) {
            if (step instanceof Operation.Nested(Transaction inner)) {
                nested.add(choose(inner));
            }
        }
        return new Path(succeeded, steps, nested);
    }

    private boolean holds(List<Comparison> comparisons) {
        for (Comparison comparison : comparisons) {
            if (!holds(comparison)) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(Comparison comparison) {
        if (comparison.range().isSingle()) {
            Optional<Version> found = overlay.get(comparison.range().start());
            return found.isPresent() ? holds(comparison, found.get()) : holdsForNothing(comparison);
        }
        boolean any = false;
        try (KeyCursor cursor = overlay.cursor(comparison.range())) {
            while (cursor.next()) {
                any = true;
                if (!holds(comparison, cursor.version())) {
                    return false;
                }
            }
        }
        return any || holdsForNothing(comparison);
    }

    private boolean holds(Comparison comparison, Version version) {
        boolean needsValue = comparison.target() == Comparison.Target.VALUE;
        return holds(comparison, needsValue ? overlay.whole(version) : version.keyValue());
    }

    static boolean holdsForNothing(Comparison comparison) {
        return comparison.target() != Comparison.Target.VALUE && holds(comparison, ABSENT);
    }

    static boolean holds(Comparison comparison, KeyValue keyValue) {
        int order =
                switch (comparison.target()) {
                    case VERSION -> Long.compare(keyValue.version(), comparison.number());
                    case CREATE_REVISION -> Long.compare(keyValue.createRevision(), comparison.number());
                    case MOD_REVISION -> Long.compare(keyValue.modRevision(), comparison.number());
                    case LEASE -> Long.compare(keyValue.lease(), comparison.number());
                    case VALUE -> keyValue.value().compareTo(comparison.value());
                };
        return switch (comparison.relation()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
        };
    }

    private Optional<StoreError> refusal(Path path) {
        int nested = 0;
        for (Operation step : path.steps) {
            Optional<StoreError> refusal =
                    switch (step) {
                        case Operation.Put put -> refusal(put);
                        case Operation.Read(RangeQuery query) -> refusal(query);
                        case Operation.Delete delete -> refusal(delete);
                        case Operation.Nested _ -> refusal(path.nested.get(nested++));
                    };
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    private Optional<StoreError> refusal(Operation.Put put) {
        if ((put.keepValue() || put.keepLease()) && overlay.get(put.key()).isEmpty()) {
            return Optional.of(new StoreError.KeyNotFound());
        }
        if (put.lease() != 0 && overlay.leases().get(put.lease()).isEmpty()) {
            return Optional.of(new StoreError.LeaseNotFound(put.lease()));
        }
        written.put(put.key(), (long) put.value().length());
        return put.withPrevious() ? overlay.responses().want(bytes(overlay.get(put.key()))) : Optional.empty();
    }

    private static long bytes(Optional<Version> version) {
        return version.map(Version::bytes).orElse(0L);
    }

    private Optional<StoreError> refusal(RangeQuery query) {
        long revision = query.revision();
        if (revision > startRevision) {
            return Optional.of(new StoreError.FutureRevision(revision, startRevision));
        }
        if (revision != 0 && revision < overlay.counters().compacted()) {
            return Optional.of(new StoreError.Compacted(overlay.counters().compacted()));
        }
        return query.countOnly() ? Optional.empty() : sizeRefusal(query);
    }

    private Optional<StoreError> sizeRefusal(RangeQuery query) {
        if (query.range().isSingle()) {
            return overlay.responses().want(query.keysOnly() ? 0 : bytes(single(query)) + written(query));
        }
        long max = overlay.responses().max();
        return size(query)
                .map(stored -> overlay.responses().want(stored + written(query)))
                .orElseGet(() -> Optional.of(new StoreError.TooLarge(max + 1, max)));
    }

    /** A dry run for the size only, because a refusal after the first step would come too late. */
    private Optional<Long> size(RangeQuery query) {
        return read(query, overlay.responses().max()).map(RangeReader::size);
    }

    private long written(RangeQuery query) {
        if (isPast(query) || query.keysOnly()) {
            return 0;
        }
        return written.entrySet().stream()
                .filter(value -> query.range().contains(value.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** No key deleted here is also written here. */
    private Optional<StoreError> refusal(Operation.Delete delete) {
        if (delete.range().isSingle()) {
            return delete.withPrevious()
                    ? overlay.responses().want(bytes(overlay.get(delete.range().start())))
                    : Optional.empty();
        }
        try (KeyCursor cursor = overlay.cursor(delete.range())) {
            while (cursor.next()) {
                long bytes = cursor.version().bytes();
                Optional<StoreError> refusal = overlay.deletions()
                        .want(bytes + DELETED_KEY_OVERHEAD_BYTES)
                        .or(() -> delete.withPrevious() ? overlay.responses().want(bytes) : Optional.empty());
                if (refusal.isPresent()) {
                    return refusal;
                }
            }
        }
        return Optional.empty();
    }

    private List<Result> perform(Path path) {
        List<Result> results = new ArrayList<>(path.steps.size());
        int nested = 0;
        for (Operation step : path.steps) {
            results.add(
                    switch (step) {
                        case Operation.Put put -> put(put);
                        case Operation.Read(RangeQuery query) -> read(query);
                        case Operation.Delete(KeyRange range, boolean withPrevious) -> delete(range, withPrevious);
                        case Operation.Nested _ -> nested(path.nested.get(nested++));
                    });
        }
        return results;
    }

    private Result.Nested nested(Path path) {
        return new Result.Nested(path.succeeded, perform(path));
    }

    private Result.Put put(Operation.Put put) {
        Bytes value = put.value();
        long lease = put.lease();
        if (put.keepValue() || put.keepLease()) {
            KeyValue old = overlay.get(put.key()).map(overlay::whole).orElse(ABSENT);
            value = put.keepValue() ? old.value() : value;
            lease = put.keepLease() ? old.lease() : lease;
        }
        Optional<Version> previous = overlay.put(put.key(), value, lease);
        return new Result.Put(put.withPrevious() ? previous.map(overlay::whole) : Optional.empty());
    }

    private Result.Delete delete(KeyRange range, boolean withPrevious) {
        List<KeyValue> previous = new ArrayList<>();
        long count = 0;
        for (Bytes key : keys(range)) {
            Optional<Version> deleted = overlay.delete(key);
            count += deleted.isPresent() ? 1 : 0;
            if (withPrevious) {
                deleted.map(overlay::whole).ifPresent(previous::add);
            }
        }
        return new Result.Delete(count, previous);
    }

    private List<Bytes> keys(KeyRange range) {
        if (range.isSingle()) {
            return List.of(range.start());
        }
        List<Bytes> keys = new ArrayList<>();
        try (KeyCursor cursor = overlay.cursor(range)) {
            while (cursor.next()) {
                keys.add(cursor.key());
            }
        }
        return keys;
    }

    private Result.Read read(RangeQuery query) {
        return read(query, Long.MAX_VALUE).orElseThrow();
    }

    private Optional<Result.Read> read(RangeQuery query, long bytesMax) {
        if (query.range().isSingle()) {
            return Optional.of(RangeReader.single(single(query), query, overlay));
        }
        try (KeyCursor cursor =
                isPast(query) ? overlay.cursor(query.range(), query.revision()) : overlay.cursor(query.range())) {
            return RangeReader.read(cursor, query, overlay, bytesMax);
        }
    }

    private Optional<Version> single(RangeQuery query) {
        Bytes key = query.range().start();
        return isPast(query) ? overlay.at(key, query.revision()) : overlay.get(key);
    }

    private boolean isPast(RangeQuery query) {
        return query.revision() > 0 && query.revision() < overlay.counters().revision();
    }
}

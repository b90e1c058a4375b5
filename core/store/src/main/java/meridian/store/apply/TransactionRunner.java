package meridian.store.apply;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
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
import meridian.store.log.Part;
import meridian.store.log.Vote;
import meridian.store.rocks.KeyCursor;
import meridian.store.rocks.Version;

/**
 * Executes one transaction on an overlay. As in etcd, all comparisons, including nested ones, and all refusal
 * conditions are evaluated before the first step, so that a transaction is atomic.
 */
public final class TransactionRunner {

    private final WriteOverlay overlay;
    private final ResponseLimit responses;
    private final long startRevision;

    /** Lengths of the values that the steps checked so far will have written when later steps read them. */
    private final Map<Bytes, Long> written = new HashMap<>();

    public TransactionRunner(WriteOverlay overlay) {
        this(overlay, overlay.responses());
    }

    public TransactionRunner(WriteOverlay overlay, ResponseLimit responses) {
        this.responses = responses;

        this.overlay = overlay;
        this.startRevision = overlay.counters().revision();
    }

    /** The branches that comparisons chose. */
    private record Path(Transaction transaction, boolean succeeded, List<Operation> steps, List<Path> nested) {
        Stream<Path> all() {
            return Stream.concat(Stream.of(this), nested.stream().flatMap(Path::all));
        }
    }

    private enum Truth {
        NO_KEY,
        HOLDS,
        FAILS
    }

    public Reply<Store.TransactionResult> run(Transaction transaction, long term) {
        Path path = choose(transaction, each -> holds(each.comparisons()));
        Optional<StoreError> refusal = reserve(path);
        if (refusal.isPresent()) {
            return new Reply.Refused<>(refusal.get());
        }
        Store.TransactionResult result = new Store.TransactionResult(path.succeeded, perform(path));
        return new Reply.Done<>(result, new Reply.Header(overlay.counters().revision(), term));
    }

    private Optional<StoreError> reserve(Path path) {
        Optional<StoreError> refusal = refusal(path);
        responses.settle(refusal.isEmpty());
        overlay.reserveForResults(responses.taken());
        return refusal;
    }

    /** Evaluates the comparisons of a {@link Part}. */
    Vote compare(Transaction part) {
        Vote vote = Vote.combine(List.of());
        int position = 0;
        for (Transaction each : part.tree()) {
            for (Comparison comparison : each.comparisons()) {
                Truth truth = comparison.range().equals(Part.ELSEWHERE) ? Truth.NO_KEY : evaluate(comparison);
                vote.found().set(position, truth != Truth.NO_KEY);
                vote.failed().set(position++, truth == Truth.FAILS);
            }
        }
        return vote;
    }

    /** As {@link #compare}, and checks every branch. */
    Vote vote(Transaction part) {
        part.forEachStep(step -> {
            if (step instanceof Operation.Put put) {
                written.merge(put.key(), (long) put.value().length(), Math::max);
            }
        });
        SortedMap<Integer, StoreError> refusals = new TreeMap<>();
        List<Transaction> tree = part.tree();
        for (int i = 0; i < tree.size(); i++) {
            for (boolean succeeded : List.of(true, false)) {
                int branch = Vote.branch(i, succeeded);
                List<Operation> own = tree.get(i).branch(succeeded).stream()
                        .filter(step -> !(step instanceof Operation.Nested))
                        .toList();
                reserve(new Path(tree.get(i), succeeded, own, List.of()))
                        .ifPresent(error -> refusals.put(branch, error));
            }
        }
        Vote compared = compare(part);
        return new Vote(compared.found(), compared.failed(), refusals, responses.taken());
    }

    /** Why these branches cannot be taken, here or in another group. */
    Optional<StoreError> refusal(Transaction part, BitSet succeeded, Map<Integer, StoreError> elsewhere) {
        ToIntFunction<Transaction> position = positions(part);
        Path path = choose(part, each -> succeeded.get(position.applyAsInt(each)));
        return path.all()
                .flatMap(each -> Stream.ofNullable(
                        elsewhere.get(Vote.branch(position.applyAsInt(each.transaction), each.succeeded))))
                .findFirst()
                .or(() -> reserve(path));
    }

    /** Executes these branches without any check. */
    Store.TransactionResult perform(Transaction part, BitSet succeeded) {
        ToIntFunction<Transaction> position = positions(part);
        Path path = choose(part, each -> succeeded.get(position.applyAsInt(each)));
        return new Store.TransactionResult(path.succeeded, perform(path));
    }

    /** By identity: parts of different nested transactions may be equal. */
    private static ToIntFunction<Transaction> positions(Transaction part) {
        IdentityHashMap<Transaction, Integer> positions = new IdentityHashMap<>(2);
        part.tree().forEach(each -> positions.put(each, positions.size()));
        return each -> Objects.requireNonNull(positions.get(each));
    }

    private static Path choose(Transaction transaction, Predicate<Transaction> succeeds) {
        boolean succeeded = succeeds.test(transaction);
        List<Operation> steps = transaction.branch(succeeded);
        List<Path> nested = new ArrayList<>(0);
        for (Operation step : steps) {
            if (step instanceof Operation.Nested(Transaction inner)) {
                nested.add(choose(inner, succeeds));
            }
        }
        return new Path(transaction, succeeded, steps, nested);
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
        Truth truth = evaluate(comparison);
        return truth == Truth.NO_KEY ? comparison.holdsForNothing() : truth == Truth.HOLDS;
    }

    private Truth evaluate(Comparison comparison) {
        if (comparison.range().isSingle()) {
            return overlay.get(comparison.range().start())
                    .map(found -> holds(comparison, found) ? Truth.HOLDS : Truth.FAILS)
                    .orElse(Truth.NO_KEY);
        }
        Truth truth = Truth.NO_KEY;
        try (KeyCursor cursor = overlay.cursor(comparison.range())) {
            while (truth != Truth.FAILS && cursor.next()) {
                truth = holds(comparison, cursor.version()) ? Truth.HOLDS : Truth.FAILS;
            }
        }
        return truth;
    }

    private boolean holds(Comparison comparison, Version version) {
        boolean needsValue = comparison.target() == Comparison.Target.VALUE;
        return comparison.holds(needsValue ? overlay.whole(version) : version.keyValue());
    }

    private Optional<StoreError> refusal(Path path) {
        int nested = 0;
        for (Operation step : path.steps) {
            Optional<StoreError> refusal = switch (step) {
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
        written.merge(put.key(), (long) put.value().length(), Math::max);
        return put.withPrevious() ? responses.want(bytes(overlay.get(put.key()))) : Optional.empty();
    }

    private static long bytes(Optional<Version> version) {
        return version.map(RangeReader::size).orElse(0L);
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
            return responses.want(query.keysOnly() ? 0 : bytes(single(query)) + written(query));
        }
        long max = responses.max();
        return size(query)
                .map(stored -> responses.want(stored + written(query)))
                .orElseGet(() -> Optional.of(new StoreError.TooLarge(max + 1, max)));
    }

    /** A dry run for the size only, because a refusal after the first step would come too late. */
    private Optional<Long> size(RangeQuery query) {
        return read(query, responses.max()).map(RangeReader::size);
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
        if (!delete.withPrevious()) {
            return Optional.empty();
        }
        return delete.range().isSingle()
                ? responses.want(bytes(overlay.get(delete.range().start())))
                : sizeRefusal(RangeQuery.of(delete.range()));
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
            KeyValue old = overlay.get(put.key()).map(overlay::whole).orElse(KeyValue.ABSENT);
            value = put.keepValue() ? old.value() : value;
            lease = put.keepLease() ? old.lease() : lease;
        }
        Optional<Version> previous = overlay.put(put.key(), value, lease);
        return new Result.Put(put.withPrevious() ? previous.map(overlay::whole) : Optional.empty());
    }

    private Result.Delete delete(KeyRange range, boolean withPrevious) {
        List<KeyValue> previous = new ArrayList<>();
        Consumer<Version> deleted = withPrevious ? version -> previous.add(overlay.whole(version)) : _ -> {};
        if (!range.isSingle()) {
            return new Result.Delete(overlay.delete(range, deleted), previous);
        }
        Optional<Version> only = overlay.delete(range.start());
        only.ifPresent(deleted);
        return new Result.Delete(only.isPresent() ? 1 : 0, previous);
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
            return RangeReader.read(cursor, query, overlay, bytesMax, (bytes, _) -> overlay.reserveForResults(bytes));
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

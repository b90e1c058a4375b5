package meridian.store.shard;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Comparison;
import meridian.store.NotSupported;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.ReadOnly;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.log.Part;

/** Divides one attempt of a transaction into a {@link Part} for each group, and joins the parts' results. */
final class Plan {
    /** Limits the operations times the groups, because every part has all comparisons and nested transactions. */
    private static final int SIZE_MAX = 1 << 16;

    final Transaction transaction;
    final boolean readOnly;

    private final Call call;
    private final Layout.Keyspace home;
    private final Map<KeyRange, Route> routes = new HashMap<>(4);

    /** The groups are in the order in which the transaction first uses them. */
    private final Map<GroupClient, Layout.Keyspace> groups = new LinkedHashMap<>(4);

    private final List<RangeQuery> pastReads = new ArrayList<>(0);
    private int size;

    private record Route(Target target, List<Router.Piece> pieces) {
        Optional<KeyRange> in(GroupClient group) {
            for (Router.Piece piece : pieces) {
                if (piece.group() == group) {
                    return Optional.of(piece.range());
                }
            }
            return Optional.empty();
        }
    }

    /** @throws NotSupported if these spaces cannot execute it */
    Plan(Call call, Layout.Keyspace home, Transaction transaction) {
        this.call = call;
        this.home = home;
        this.transaction = transaction;
        this.readOnly = ReadOnly.is(transaction);
        transaction.comparisons().forEach(comparison -> use(comparison.range()));
        transaction.forEachStep(this::use);
        if (groups.isEmpty()) {
            use(new KeyRange(Bytes.EMPTY, Bytes.EMPTY.successor()));
        }
        if (groups.size() > 1
                && groups.values().stream().filter(space -> !space.sharded()).count() > 1) {
            throw new NotSupported("a transaction can use at most one space that is not sharded");
        }
    }

    private void use(Operation step) {
        size++;
        switch (step) {
            case Operation.Nested(Transaction nested) ->
                nested.comparisons().forEach(comparison -> use(comparison.range()));
            case Operation.Read(RangeQuery query)
            when query.revision() > 0 -> {
                route(query.range());
                pastReads.add(query);
            }
            case Operation.Put put
            when put.lease() != 0 && target(range(put)).space().sharded() ->
                throw new NotSupported(NotSupported.inShards("leases"));
            default -> use(range(step));
        }
    }

    private void use(KeyRange range) {
        size++;
        Route route = route(range);
        route.pieces.forEach(piece -> groups.put(piece.group(), route.target.space()));
    }

    private Route route(KeyRange range) {
        return routes.computeIfAbsent(range, _ -> {
            Target target = Target.of(call, home, range);
            return new Route(target, call.router.route(target.space(), target.range()));
        });
    }

    Target target(KeyRange range) {
        return route(range).target;
    }

    private static KeyRange range(Operation step) {
        return switch (step) {
            case Operation.Put put -> KeyRange.single(put.key());
            case Operation.Delete delete -> delete.range();
            case Operation.Read read -> read.query().range();
            case Operation.Nested _ -> throw new IllegalArgumentException("a nested transaction has no range");
        };
    }

    Map<GroupClient, Layout.Keyspace> groups() {
        return groups;
    }

    Optional<StoreError> refusal() {
        return (long) size * groups.size() > SIZE_MAX
                ? Optional.of(new StoreError.TooManyOperations(size, SIZE_MAX / groups.size()))
                : Optional.empty();
    }

    /** Returns the reads of past revisions. Their results cannot change, so they run before the transaction and take no locks. */
    List<RangeQuery> pastReads() {
        return pastReads;
    }

    /** A read-only transaction across groups reads after its locks are released, so that scans hold up neither the log nor writers. */
    boolean isReadLater(Operation step) {
        return readOnly
                && groups.size() > 1
                && step instanceof Operation.Read(RangeQuery query)
                && query.revision() == 0;
    }

    private boolean isOutsideParts(Operation step) {
        return isReadLater(step) || (step instanceof Operation.Read(RangeQuery query) && query.revision() > 0);
    }

    /**
     * Chooses the anchor. It is the group of an unsharded space, which cannot hold locks; else one with results to return, which may
     * save a round.
     */
    GroupClient anchor() {
        List<Operation> steps = new ArrayList<>();
        transaction.forEachStep(steps::add);
        return Stream.of(
                        groups.entrySet().stream()
                                .filter(each -> !each.getValue().sharded())
                                .map(Map.Entry::getKey),
                        withResults(steps).stream(),
                        groups.keySet().stream())
                .flatMap(each -> each)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the groups whose results of these steps are not known in advance. */
    Set<GroupClient> withResults(List<Operation> steps) {
        return steps.stream()
                .filter(step -> step instanceof Operation.Put put
                        ? put.withPrevious()
                        : !(step instanceof Operation.Nested) && !isOutsideParts(step))
                .flatMap(step -> route(range(step)).pieces.stream())
                .map(Router.Piece::group)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    Part part(GroupClient group) {
        List<KeyRange> laterReads = new ArrayList<>(0);
        return new Part(part(transaction, group, laterReads), laterReads);
    }

    private Transaction part(Transaction whole, GroupClient group, List<KeyRange> laterReads) {
        List<Comparison> comparisons = new ArrayList<>(whole.comparisons().size());
        for (Comparison each : whole.comparisons()) {
            Optional<KeyRange> own = route(each.range()).in(group);
            comparisons.add(new Comparison(
                    own.orElse(Part.ELSEWHERE),
                    each.target(),
                    each.relation(),
                    each.number(),
                    own.isPresent() ? each.value() : Bytes.EMPTY));
        }
        return new Transaction(
                comparisons, part(whole.then(), group, laterReads), part(whole.otherwise(), group, laterReads));
    }

    private List<Operation> part(List<Operation> steps, GroupClient group, List<KeyRange> laterReads) {
        List<Operation> own = new ArrayList<>(steps.size());
        for (Operation step : steps) {
            if (step instanceof Operation.Nested(Transaction nested)) {
                own.add(new Operation.Nested(part(nested, group, laterReads)));
            } else if (isReadLater(step)) {
                route(range(step)).in(group).ifPresent(laterReads::add);
            } else if (!isOutsideParts(step)) {
                route(range(step)).in(group).ifPresent(range -> own.add(narrow(step, range)));
            }
        }
        return own;
    }

    private static Operation narrow(Operation step, KeyRange range) {
        return switch (step) {
            case Operation.Put put ->
                new Operation.Put(
                        range.start(), put.value(), put.lease(), put.withPrevious(), put.keepValue(), put.keepLease());
            case Operation.Delete delete -> new Operation.Delete(range, delete.withPrevious());
            case Operation.Read read ->
                new Operation.Read(RangeReads.sortable(read.query()).over(range));
            case Operation.Nested _ -> step;
        };
    }

    /** Returns the steps of the branches that were taken, according to any part's result. */
    List<Operation> executed(Store.TransactionResult any) {
        List<Operation> steps = new ArrayList<>();
        join(transaction.branch(any.succeeded()), any.results(), step -> {
            steps.add(step);
            return RangeReads.NOTHING;
        });
        return steps;
    }

    /**
     * @param parts the results of the anchor, and at least of the groups {@link #withResults}
     * @param reads the results of the reads outside the parts
     */
    Store.TransactionResult join(Map<GroupClient, Store.TransactionResult> parts, Map<RangeQuery, Result.Read> reads) {
        Map<GroupClient, Deque<Result>> results = new HashMap<>(4);
        parts.forEach((group, part) -> results.put(group, flatten(part.results(), new ArrayDeque<>(2))));
        Store.TransactionResult any = parts.values().iterator().next();
        return new Store.TransactionResult(
                any.succeeded(),
                join(
                        transaction.branch(any.succeeded()),
                        any.results(),
                        step -> step instanceof Operation.Read(RangeQuery query) && isOutsideParts(step)
                                ? target(query.range()).rename(Objects.requireNonNull(reads.get(query)))
                                : join(step, results)));
    }

    private static Deque<Result> flatten(List<Result> results, Deque<Result> into) {
        for (Result result : results) {
            if (result instanceof Result.Nested nested) {
                flatten(nested.results(), into);
            } else {
                into.add(result);
            }
        }
        return into;
    }

    /** @param shape one part's results, which show the branches of nested transactions */
    private static List<Result> join(List<Operation> steps, List<Result> shape, Function<Operation, Result> resultOf) {
        Iterator<Result> nestedResults =
                shape.stream().filter(Result.Nested.class::isInstance).iterator();
        List<Result> results = new ArrayList<>(steps.size());
        for (Operation step : steps) {
            results.add(
                    step instanceof Operation.Nested(Transaction nested)
                                    && nestedResults.next()
                                            instanceof Result.Nested(boolean succeeded, List<Result> inner)
                            ? new Result.Nested(succeeded, join(nested.branch(succeeded), inner, resultOf))
                            : resultOf.apply(step));
        }
        return results;
    }

    private Result join(Operation step, Map<GroupClient, Deque<Result>> results) {
        Route route = route(range(step));
        List<Result> parts = new ArrayList<>(1);
        route.pieces.forEach(
                piece -> Optional.ofNullable(results.get(piece.group())).ifPresent(left -> parts.add(left.remove())));
        return switch (step) {
            case Operation.Read(RangeQuery query) ->
                route.target.rename(RangeReads.merge(
                        query, parts.stream().map(Result.Read.class::cast).toList()));
            case Operation.Delete _ -> {
                List<Result.Delete> deletes =
                        parts.stream().map(Result.Delete.class::cast).toList();
                yield new Result.Delete(
                        deletes.stream().mapToLong(Result.Delete::count).sum(),
                        route.target.rename(deletes.stream()
                                .flatMap(each -> each.previous().stream())
                                .toList()));
            }
            default ->
                new Result.Put(
                        parts.isEmpty()
                                ? Optional.empty()
                                : ((Result.Put) parts.getFirst()).previous().map(route.target::rename));
        };
    }
}

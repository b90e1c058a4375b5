package meridian.store.shard;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.KeyRange;
import meridian.store.Freshness;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.apply.RangeReader;
import meridian.store.log.Part;

/** Reads ranges of one space without taking locks. Several shards are read in turn, which bounds the memory. */
record RangeReads(Call call, Layout.Keyspace space) {
    static final Result.Read NOTHING = new Result.Read(List.of(), 0, false);

    /** The results so far, and the keys that are left. */
    private record Progress<T>(T result, Optional<KeyRange> rest) {}

    private List<Router.Piece> route(KeyRange range) {
        return call.router.route(space, range);
    }

    /** One attempt to read the newest state. Across shards it is a snapshot, which is not linearizable. */
    CompletableFuture<Reply<Store.RecentRead>> newest(
            RangeQuery query, List<Router.Piece> pieces, Freshness freshness) {
        Supplier<CompletableFuture<Reply<Store.RecentRead>>> snapshot =
                () -> Replies.then(call.snapshot(pieces), at -> current(query, at.value()))
                        .thenApply(RangeReads::fresh);
        return pieces.size() > 1
                ? snapshot.get()
                : pieces.getFirst()
                        .group()
                        .query(call.caller, freshness, new Query.Range(query))
                        .thenCompose(reply ->
                                Replies.is(reply, StoreError.Locked.class) ? snapshot.get() : Replies.of(reply));
    }

    static Reply<Store.RecentRead> fresh(Reply<Result.Read> reply) {
        return reply.map(read -> new Store.RecentRead(read, Duration.ZERO));
    }

    /** At a revision that this request has just obtained. */
    CompletableFuture<Reply<Result.Read>> current(RangeQuery query, long revision) {
        return at(query.at(revision), Freshness.ANY).thenApply(RangeReads::retryIfCompacted);
    }

    private static <T> Reply<T> retryIfCompacted(Reply<T> reply) {
        return Replies.is(reply, StoreError.Compacted.class)
                ? Replies.unavailable("a compaction overtook the read")
                : reply;
    }

    /** At the client's revision. */
    CompletableFuture<Reply<Result.Read>> past(RangeQuery query) {
        return Replies.then(
                reached(query.revision(), query.range()),
                _ -> at(query, query.serializable() ? Freshness.ANY : Freshness.LINEARIZABLE));
    }

    /** Refuses a revision that no group has reached: a client must not raise shards to any number that it likes. */
    CompletableFuture<Reply<Long>> reached(long revision, KeyRange range) {
        Router router = call.router;
        if (revision <= router.seen()) {
            return Replies.done(revision, Reply.Header.NONE);
        }
        Function<Router.Piece, CompletableFuture<Reply<Store.TransactionResult>>> poll = piece -> call.evaluate(
                piece.group(),
                new Part(
                        Transaction.EMPTY,
                        Stream.of(range.intersect(piece.range()))
                                .filter(keys -> !keys.isEmpty())
                                .toList()),
                Freshness.LINEARIZABLE);
        // The range's own shards first, so that others need not be available.
        return call.toAll(space, range, poll)
                .thenCompose(own -> revision <= router.seen() ? Replies.of(own) : call.toAll(space, KeyRange.ALL, poll))
                .thenCompose(all -> revision <= router.seen()
                        ? Replies.done(revision, Reply.Header.NONE)
                        : Replies.then(
                                Replies.of(all),
                                found -> Replies.refused(new StoreError.FutureRevision(
                                        revision, found.header().revision()))));
    }

    private CompletableFuture<Reply<Result.Read>> at(RangeQuery query, Freshness freshness) {
        RangeQuery sortable = sortable(query);
        return fold(
                        query.range(),
                        NOTHING,
                        _ -> false,
                        (before, piece) -> Replies.then(
                                queryAt(
                                        piece,
                                        query.revision(),
                                        freshness,
                                        new Query.Range(next(sortable, before).over(piece.range()))),
                                done -> bounded(
                                        merge(
                                                sortable,
                                                List.of(before, done.value().read())),
                                        new Reply.Header(
                                                query.revision(), done.header().term()))))
                .thenApply(reply -> reply.map(read -> merge(query, List.of(read))));
    }

    private static CompletableFuture<Reply<Result.Read>> bounded(Result.Read read, Reply.Header header) {
        return tooLarge(RangeReader.size(read))
                .map(Replies::<Result.Read>refused)
                .orElseGet(() -> Replies.done(read, header));
    }

    static Optional<StoreError> tooLarge(long responseBytes) {
        return Optional.<StoreError>of(new StoreError.TooLarge(responseBytes, RangeReader.RESPONSE_BYTES_MAX))
                .filter(_ -> responseBytes > RangeReader.RESPONSE_BYTES_MAX);
    }

    /** In key order, a shard only fills the page; after that it only counts. */
    private static RangeQuery next(RangeQuery query, Result.Read before) {
        if (query.limit() == 0 || !query.isInKeyOrder()) {
            return query;
        }
        return before.more()
                ? query.returning(true, true)
                : query.withLimit(Math.max(1, query.limit() - before.keyValues().size()));
    }

    /** What a shard must return so that {@link #merge} can sort. */
    static RangeQuery sortable(RangeQuery query) {
        return query.sortTarget() == RangeQuery.SortTarget.VALUE ? query.returning(false, query.countOnly()) : query;
    }

    /** @param parts in the order of their ranges */
    static Result.Read merge(RangeQuery query, List<Result.Read> parts) {
        Result.Read merged = RangeReader.of(
                parts.stream().flatMap(part -> part.keyValues().stream()).toList(), query);
        return new Result.Read(
                merged.keyValues(),
                parts.stream().mapToLong(Result.Read::count).sum(),
                merged.more() || parts.stream().anyMatch(Result.Read::more));
    }

    /** The first keys, at one revision. Only the first shard is asked if it has enough. */
    CompletableFuture<Reply<List<KeyValue>>> first(KeyRange range, int limit, boolean keysOnly, Freshness freshness) {
        return call.retry(() -> {
            List<Router.Piece> pieces = route(range);
            return pieces.getFirst()
                    .group()
                    .query(
                            call.caller,
                            freshness,
                            new Query.First(pieces.getFirst().range(), limit, 0, keysOnly))
                    .thenCompose(reply -> {
                        boolean partial = pieces.size() > 1
                                && reply instanceof Reply.Done<List<KeyValue>> done
                                && done.value().size() < limit;
                        return partial || Replies.is(reply, StoreError.Locked.class)
                                ? Replies.then(call.snapshot(pieces), at -> first(range, limit, keysOnly, at.value()))
                                : Replies.of(reply);
                    });
        });
    }

    private CompletableFuture<Reply<List<KeyValue>>> first(KeyRange range, int limit, boolean keysOnly, long revision) {
        return fold(
                        range,
                        List.<KeyValue>of(),
                        found -> found.size() >= limit,
                        (before, piece) -> queryAt(
                                        piece,
                                        revision,
                                        Freshness.ANY,
                                        new Query.First(piece.range(), limit - before.size(), revision, keysOnly))
                                .thenApply(reply -> reply.map(more -> Stream.concat(before.stream(), more.stream())
                                        .toList())))
                .thenApply(RangeReads::retryIfCompacted);
    }

    /** Raises a shard that is behind the revision. */
    <T> CompletableFuture<Reply<T>> queryAt(Router.Piece piece, long revision, Freshness freshness, Query<T> query) {
        Supplier<CompletableFuture<Reply<T>>> attempt =
                () -> piece.group().query(call.caller, freshness.atLeast(revision), query);
        return attempt.get()
                .thenCompose(reply -> space.sharded() && Replies.is(reply, StoreError.FutureRevision.class)
                        ? Replies.then(piece.group().tick(revision), _ -> attempt.get())
                        : Replies.of(reply));
    }

    /** Visits the shards of a range in key order. The rest is routed again for each attempt, since shards may split. */
    <T> CompletableFuture<Reply<T>> fold(
            KeyRange range,
            T before,
            Predicate<T> isComplete,
            BiFunction<T, Router.Piece, CompletableFuture<Reply<T>>> step) {
        CompletableFuture<Reply<Progress<T>>> first = call.retry(() -> {
            List<Router.Piece> pieces = route(range);
            Optional<KeyRange> rest = pieces.stream()
                    .skip(1)
                    .findFirst()
                    .map(next -> new KeyRange(next.range().start(), range.end()));
            return step.apply(before, pieces.getFirst())
                    .thenApply(reply -> reply.map(result -> new Progress<>(result, rest)));
        });
        return Replies.then(
                first,
                done -> done.value().rest.isEmpty() || isComplete.test(done.value().result)
                        ? Replies.done(done.value().result, done.header())
                        : fold(done.value().rest.get(), done.value().result, isComplete, step));
    }
}

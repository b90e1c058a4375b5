package meridian.store.shard;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Freshness;
import meridian.store.KeyBrowser;
import meridian.store.Reply;

/** Browses the shards of a space in turn. A listing is no snapshot, and has a count only if it covers all its shards. */
record RoutedBrowser(Supplier<Call> calls, Layout.Keyspace space) implements KeyBrowser {
    @Override
    public CompletableFuture<Reply<Listing>> list(ListQuery query) {
        Call call = calls.get();
        KeyRange all = KeyRange.prefix(query.prefix());
        KeyRange rest = all.intersect(KeyRange.from(query.after().orElse(Bytes.EMPTY)));
        boolean counts = call.router.route(space, rest).size()
                == call.router.route(space, all).size();
        Listing empty =
                new Listing(List.of(), List.of(), counts ? OptionalLong.of(0) : OptionalLong.empty(), Optional.empty());
        return new RangeReads(call, space)
                .fold(rest, empty, listing -> listing.next().isPresent(), (before, piece) -> {
                    // A folder may continue in the next shard.
                    KeyRange unlisted = before.folders().isEmpty()
                            ? piece.range()
                            : piece.range()
                                    .intersect(KeyRange.from(
                                            KeyRange.prefix(before.folders().getLast())
                                                    .end()));
                    ListQuery next = new ListQuery(
                            query.prefix(),
                            Optional.of(unlisted.start()),
                            query.delimiter(),
                            query.limit()
                                    - before.keys().size()
                                    - before.folders().size());
                    return piece.group()
                            .query(call.caller, Freshness.LINEARIZABLE, new Query.Browse(next))
                            .thenApply(reply -> reply.map(more ->
                                    join(before, more, piece.range().end().equals(all.end()))));
                });
    }

    private static Listing join(Listing before, Listing more, boolean isLast) {
        boolean counted = before.count().isPresent()
                && more.count().isPresent()
                && (isLast || more.next().isEmpty());
        return new Listing(
                Stream.concat(before.keys().stream(), more.keys().stream()).toList(),
                Stream.concat(before.folders().stream(), more.folders().stream())
                        .toList(),
                counted
                        ? OptionalLong.of(
                                before.count().getAsLong() + more.count().getAsLong())
                        : OptionalLong.empty(),
                more.next());
    }

    @Override
    public CompletableFuture<Reply<History>> history(Bytes key, int limit) {
        Call call = calls.get();
        return call.toAll(
                        space,
                        KeyRange.single(key),
                        piece -> piece.group()
                                .query(call.caller, Freshness.LINEARIZABLE, new Query.Versions(key, limit)))
                .thenApply(reply -> reply.map(List::getFirst));
    }
}

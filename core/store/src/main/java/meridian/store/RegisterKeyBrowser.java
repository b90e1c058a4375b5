package meridian.store;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/** Browses a Paxos space by range reads. It has no history, and lists keys without folders. */
record RegisterKeyBrowser(Store store) implements KeyBrowser {
    @Override
    public CompletableFuture<Reply<Listing>> list(ListQuery query) {
        KeyRange all = KeyRange.prefix(query.prefix());
        KeyRange rest = query.after()
                .filter(all::contains)
                .map(key -> new KeyRange(key.successor(), all.end()))
                .orElse(all);
        return store.read(RangeQuery.of(rest).withLimit(query.limit()))
                .thenApply(reply -> reply.map(read -> new Listing(
                        entries(read).toList(),
                        List.of(),
                        OptionalLong.empty(),
                        read.more() ? Optional.of(read.keyValues().getLast().key()) : Optional.empty())));
    }

    @Override
    public CompletableFuture<Reply<History>> history(Bytes key, int limit) {
        return store.read(RangeQuery.of(KeyRange.single(key)))
                .thenApply(reply -> reply.map(read -> new History(
                        entries(read).map(entry -> new Past(entry, 0)).toList(), false)));
    }

    private static Stream<Entry> entries(Result.Read read) {
        return read.keyValues().stream()
                .map(each -> new Entry(each, each.value().length()));
    }
}

package meridian.files.meta;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.cluster.Table;
import meridian.files.chunk.Uid;
import meridian.s3.S3Error;
import meridian.store.Freshness;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.store.shard.RoutedStore;
import org.jspecify.annotations.Nullable;

/**
 * The metadata space. Failures are S3 errors. A request begins with {@link #catchUp}.
 *
 * <p>If the space is sharded, one barrier does not cover the request. Its reads then pass a barrier on each replica that they use,
 * and another if that replica is behind a revision that the request has seen elsewhere. So a request never sees an effect without
 * its cause. A request lasts until its thread begins the next one; reads before the first are linearizable.
 */
public final class MetaStore extends Table {
    private static final int ITEMS_AT_ONCE = 256;
    private static final int PAGE_KEYS = 1024;
    private static final ThreadLocal<@Nullable AtomicReference<Freshness>> REQUEST = new ThreadLocal<>();

    private final Supplier<Store> store;

    private final GroupCommit commits;

    public MetaStore(Supplier<Store> store, Environment ports) {
        this.store = store;
        this.commits = new GroupCommit(
                () -> new Uid(ports.clock().unixMillis(), ports.randomness().nextLong()));
    }

    /** Maps items concurrently within this thread's request, so that their transactions share commits. It keeps their order. */
    public <T, R> Stream<R> map(Stream<T> items, Function<T, R> work) {
        Runnable request = request();
        return items.gather(Gatherers.mapConcurrent(ITEMS_AT_ONCE, item -> {
            request.run();
            return work.apply(item);
        }));
    }

    <T> void forEach(Stream<T> items, Consumer<T> work) {
        map(items, item -> {
                    work.accept(item);
                    return true;
                })
                .forEach(_ -> {});
    }

    /** Returns the distinct names between the prefix and the next slash, with one read for each. */
    Stream<String> names(String prefix) {
        KeyRange table = Tables.below(prefix);
        Function<Bytes, Optional<String>> first = start -> scan(new KeyRange(start, table.end()), 1).stream()
                .findFirst()
                .map(row -> row.key().toUtf8().substring(prefix.length()).split("/", 2)[0]);
        return Stream.iterate(
                        first.apply(table.start()),
                        Optional::isPresent,
                        name -> first.apply(
                                Tables.below(prefix + name.orElseThrow() + "/").end()))
                .map(Optional::orElseThrow);
    }

    /** Returns the keys of a range with their revisions. It may leave out the values, each of which costs a lookup. */
    Stream<KeyValue> keys(KeyRange range) {
        return pages(
                range,
                PAGE_KEYS,
                (rest, limit) -> store() instanceof RoutedStore shards && !rest.isEmpty()
                        ? await(causally(freshness -> shards.scanKeys(rest, limit, freshness)))
                        : scan(rest, limit));
    }

    @Override
    public void catchUp() {
        if (store() instanceof RoutedStore shards) {
            REQUEST.set(new AtomicReference<>(shards.within(Duration.ZERO)));
        } else {
            super.catchUp();
        }
    }

    /** Returns an action that continues this thread's request on the thread that runs it. */
    public Runnable request() {
        AtomicReference<Freshness> request = REQUEST.get();
        return () -> REQUEST.set(request);
    }

    @Override
    protected CompletableFuture<Reply<Result.Read>> read(RangeQuery query) {
        return store() instanceof RoutedStore shards
                ? causally(freshness -> shards.read(query, freshness))
                : store().read(query);
    }

    @Override
    protected CompletableFuture<Reply<List<KeyValue>>> readLocal(KeyRange range, int limit) {
        return store() instanceof RoutedStore shards
                ? causally(freshness -> shards.scan(range, limit, freshness))
                : store().scan(range, limit);
    }

    private static <T> CompletableFuture<Reply<T>> causally(Function<Freshness, CompletableFuture<Reply<T>>> read) {
        AtomicReference<Freshness> request = REQUEST.get();
        return request == null
                ? read.apply(Freshness.LINEARIZABLE)
                : read.apply(request.get()).whenComplete((reply, _) -> {
                    if (reply instanceof Reply.Done<T> done) {
                        request.updateAndGet(
                                before -> before.atLeast(done.header().revision()));
                    }
                });
    }

    @Override
    public CompletableFuture<Reply<Store.TransactionResult>> submit(Transaction transaction) {
        return commits.submit(store(), transaction);
    }

    private Store store() {
        S3Error.ServiceUnavailable.unless(!Thread.currentThread().isInterrupted(), "The node is stopping.");
        return store.get();
    }

    @Override
    protected RuntimeException failure(Reply<?> reply) {
        return switch (reply) {
            case Reply.NotApplied<?> failed
            when failed.refusal() == Outcome.Refusal.OVERTAKEN ->
                S3Error.SlowDown.because("Too many concurrent changes: " + failed.message());
            case Reply.NotApplied<?> failed ->
                S3Error.ServiceUnavailable.because("The change was not applied: " + failed.message());
            case Reply.Unknown<?> unknown ->
                S3Error.InternalError.because("The outcome is unknown: " + unknown.message());
            case Reply.Refused<?> refused ->
                S3Error.ServiceUnavailable.because("The metadata space refused the request: " + refused.error());
            case Reply.Done<?> done -> new IllegalArgumentException("Not a failure: " + done);
        };
    }
}

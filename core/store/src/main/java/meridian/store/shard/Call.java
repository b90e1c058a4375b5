package meridian.store.shard;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Urgency;
import meridian.store.Freshness;
import meridian.store.Reply;
import meridian.store.RequestCheck;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.log.Part;
import meridian.store.log.ResultCodec;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;

/** One request, across its attempts. */
final class Call {

    final Router router;
    final Caller caller;

    /** Kept by all attempts, so that the request eventually has priority. */
    final long age;

    private final RequestCheck check;
    private final long begin;
    private final BooleanSupplier isCanceled;

    /** The groups in which it has met a lock, and so may have left a claim. They are sorted, so that simulations repeat. */
    private final Set<GroupClient> claimed =
            new ConcurrentSkipListSet<>(Comparator.comparingInt(group -> group.number));

    Call(Router router, Caller caller, RequestCheck check, BooleanSupplier isCanceled) {
        this.router = router;
        this.caller = caller;
        this.check = check;
        this.isCanceled = isCanceled;
        this.age = router.nextAge();
        this.begin = router.ticker.nanos();
    }

    Call(Router router, Caller caller) {
        this(router, caller, new RequestCheck(router.requests), () -> false);
    }

    /**
     * Repeats an attempt that had no effect, until the request times out or is canceled. Canceled requests are the oldest, so under
     * overload they would otherwise take the locks from all requests that still have a client.
     */
    <T> CompletableFuture<Reply<T>> retry(Supplier<CompletableFuture<Reply<T>>> attempt) {
        return repeat(attempt, Replies::isRetryable, 1)
                .thenApply(reply -> Replies.is(reply, StoreError.Transient.class) ? giveUp() : reply);
    }

    private <T> Reply<T> giveUp() {
        claimed.forEach(group -> group.submit(new ShardCommand.DropClaim(age), Urgency.AT_ONCE));
        return Replies.unavailable(
                isCanceled.getAsBoolean()
                        ? "the request was canceled"
                        : "the keys are locked by a transaction, a split or a merge");
    }

    <T> CompletableFuture<Reply<T>> repeat(
            Supplier<CompletableFuture<Reply<T>>> attempt, Predicate<Reply<T>> again, int number) {
        return attempt.get()
                .thenCompose(reply -> again.test(reply) && isAwaited()
                        ? router.pause(number)
                                .thenCompose(running ->
                                        running && isAwaited() ? repeat(attempt, again, number + 1) : Replies.of(reply))
                        : Replies.of(reply));
    }

    private boolean isAwaited() {
        return !isCanceled.getAsBoolean() && router.ticker.since(begin).compareTo(router.requests.timeout()) < 0;
    }

    /** Sends a request to each group of a range, and all of them again if one must be retried. */
    <T> CompletableFuture<Reply<List<T>>> toAll(
            Layout.Keyspace space, KeyRange range, Function<Router.Piece, CompletableFuture<Reply<T>>> request) {
        return retry(() ->
                Replies.all(router.route(space, range).stream().map(request).toList()));
    }

    <T> CompletableFuture<Reply<T>> submit(GroupClient group, ShardCommand<T> command, Urgency urgency) {
        return submit(group, new StoreCommand.Shard(command), command.result(), urgency)
                .whenComplete((reply, _) -> {
                    if (Replies.is(reply, StoreError.Locked.class)) {
                        claimed.add(group);
                    }
                });
    }

    <T> CompletableFuture<Reply<T>> submit(
            GroupClient group, StoreCommand command, ResultCodec.Of<T> codec, Urgency urgency) {
        Bytes body = StoreCodec.encode(command.from(caller));
        Optional<StoreError> refusal = check.refusal(body.length());
        return refusal.isPresent() ? Replies.refused(refusal.get()) : group.submit(body, codec, urgency);
    }

    /** A read that meets a lock goes through the log, where it can leave a claim. */
    CompletableFuture<Reply<Store.TransactionResult>> evaluate(GroupClient group, Part part, Freshness freshness) {
        return group.query(caller, freshness, new Query.Evaluate(part))
                .thenCompose(reply -> Replies.is(reply, StoreError.Locked.class)
                        ? repeat(
                                        () -> submit(group, new ShardCommand.Execute(age, 0, part), Urgency.AT_ONCE),
                                        next -> Replies.is(next, StoreError.Locked.class),
                                        1)
                                .thenApply(Replies::idempotent)
                        : Replies.of(reply));
    }

    /** One attempt to find a revision that includes every acknowledged write of these keys, and to raise all their groups to it. */
    CompletableFuture<Reply<Long>> snapshot(List<Router.Piece> pieces) {
        var revisions = pieces.stream()
                .map(piece -> Replies.then(
                        evaluate(piece.group(), Part.reading(piece.range()), Freshness.LINEARIZABLE),
                        done -> Replies.done(done.header().revision(), done.header())))
                .toList();
        return Replies.then(Replies.all(revisions), found -> {
            long greatest = found.header().revision();
            var ticks = IntStream.range(0, pieces.size())
                    .filter(i -> found.value().get(i) < greatest)
                    .mapToObj(i -> pieces.get(i).group().tick(greatest))
                    .toList();
            return Replies.then(Replies.all(ticks), _ -> Replies.done(greatest, found.header()));
        });
    }
}

package meridian.store.shard;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import meridian.base.Outcome;
import meridian.store.Reply;
import meridian.store.StoreError;

/** Composition of asynchronous replies. The first failure ends a chain. */
final class Replies {
    private Replies() {}

    static <T> CompletableFuture<Reply<T>> of(Reply<T> reply) {
        return CompletableFuture.completedFuture(reply);
    }

    static <T> CompletableFuture<Reply<T>> done(T value, Reply.Header header) {
        return of(new Reply.Done<>(value, header));
    }

    static <T> CompletableFuture<Reply<T>> refused(StoreError error) {
        return of(new Reply.Refused<>(error));
    }

    static boolean is(Reply<?> reply, Class<? extends StoreError> error) {
        return reply instanceof Reply.Refused<?> refused && error.isInstance(refused.error());
    }

    /** Whether the request had no effect, and another attempt may succeed. */
    static boolean isRetryable(Reply<?> reply) {
        return is(reply, StoreError.Transient.class)
                || (reply instanceof Reply.NotApplied<?> failed
                        && (failed.refusal() == Outcome.Refusal.NO_LEADER
                                || failed.refusal() == Outcome.Refusal.STOPPED));
    }

    /** For a request that may be repeated even if it was applied. */
    static <T> Reply<T> idempotent(Reply<T> reply) {
        return reply instanceof Reply.Unknown<T>(String message) ? unavailable(message) : reply;
    }

    static <T> Reply<T> invalid(String reason) {
        return Reply.notApplied(Outcome.Refusal.INVALID, reason);
    }

    static <T> Reply<T> unavailable(String message) {
        return Reply.notApplied(Outcome.Refusal.NO_LEADER, message);
    }

    static <A, B> CompletableFuture<Reply<B>> then(
            CompletableFuture<Reply<A>> first, Function<Reply.Done<A>, CompletableFuture<Reply<B>>> next) {
        return first.thenCompose(
                reply -> reply instanceof Reply.Done<A> done ? next.apply(done) : of(reply.<B>failure()));
    }

    /** Waits for all. The header has the greatest revision; a failure is one that a retry cannot help, if there is one. */
    static <T> CompletableFuture<Reply<List<T>>> all(Collection<CompletableFuture<Reply<T>>> requests) {
        return CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> {
                    List<T> values = new ArrayList<>();
                    Reply.Header newest = Reply.Header.NONE;
                    Reply<T> failure = null;
                    for (CompletableFuture<Reply<T>> request : requests) {
                        if (request.join() instanceof Reply.Done<T>(T value, Reply.Header header)) {
                            values.add(value);
                            newest = header.revision() > newest.revision() ? header : newest;
                        } else if (failure == null || isRetryable(failure)) {
                            failure = request.join();
                        }
                    }
                    return failure == null ? new Reply.Done<>(values, newest) : failure.failure();
                });
    }
}
